namespace RaftNode.Server.Features.Scripts;

/// <summary>Thrown when a script can't be run or is aborted.</summary>
/// <param name="message">The error reply to send to the client.</param>
internal sealed class ScriptException(string message) : Exception(message);
