namespace RaftNode.Server.Features.Scripts;

/// <summary>A script cannot be run, or is ended.</summary>
/// <param name="message">The error for the client.</param>
internal sealed class ScriptException(string message) : Exception(message);
