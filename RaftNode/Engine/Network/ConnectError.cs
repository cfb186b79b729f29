namespace RaftNode.Network;

/// <summary>Describes why a connection attempt failed.</summary>
/// <param name="Message">The error message.</param>
/// <param name="IsRefused">
/// Whether the connection was refused, which usually means that the host is reachable but no process is listening on the port.
/// </param>
internal sealed record ConnectError(string Message, bool IsRefused);
