namespace RaftNode.Network;

/// <summary>Describes why a connection attempt failed.</summary>
/// <param name="Message">The error message.</param>
/// <param name="IsRefused">
/// Whether the connection was refused. This means that the host is reachable but the process is no longer listening on the port.
/// </param>
internal sealed record ConnectError(string Message, bool IsRefused);
