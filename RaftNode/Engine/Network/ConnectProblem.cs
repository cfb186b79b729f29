namespace RaftNode.Network;

/// <summary>Why an attempt to connect has failed.</summary>
/// <param name="Message">In the system's words.</param>
/// <param name="IsRefused">Whether the machine answers but the port has no listener, which means that the process has ended.</param>
internal sealed record ConnectProblem(string Message, bool IsRefused);
