namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Thrown when the master's data can't be applied. Retrying would fail in the same way, so the replication link stops.</summary>
internal sealed class NotAppliedException(string message) : Exception(message);
