namespace NodeAgent.Core.Nodes;

/// <summary>The exception that is thrown if a node can't start. Its message says what to do.</summary>
internal sealed class StartException(string message) : Exception(message);
