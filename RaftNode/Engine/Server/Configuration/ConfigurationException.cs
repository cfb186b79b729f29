namespace RaftNode.Server.Configuration;

/// <summary>Thrown when invalid configuration prevents the server from starting. The message identifies the line and the setting.</summary>
internal sealed class ConfigurationException(string message) : Exception(message);
