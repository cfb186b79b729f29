namespace RaftNode.Server.Configuration;

/// <summary>The settings do not let the server start. The message names the line and the setting.</summary>
internal sealed class ConfigurationException(string message) : Exception(message);
