namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The master's data cannot be applied. Another attempt would fail too, so the link stops.</summary>
internal sealed class NotAppliedException(string message) : Exception(message);
