namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>One end of a connection. The random instance tells two processes with the same member id apart.</summary>
internal readonly record struct PeerIdentity(ulong Id, Guid Instance);
