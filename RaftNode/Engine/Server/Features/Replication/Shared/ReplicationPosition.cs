namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>Represents a position in a master's replication stream.</summary>
/// <param name="Id">The replication ID.</param>
/// <param name="Offset">The number of bytes before this position. PSYNC sends this value plus one.</param>
internal readonly record struct ReplicationPosition(string Id, long Offset);
