namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>A place in a master's stream.</summary>
/// <param name="Id">The replication id.</param>
/// <param name="Offset">The number of bytes before the place. PSYNC asks for one more.</param>
internal readonly record struct ReplicationPosition(string Id, long Offset);
