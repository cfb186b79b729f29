namespace RedisLib.Modes.Raft;

/// <summary>Describes a peer in a Raft group, as seen by another node.</summary>
/// <param name="Id">The peer's node ID.</param>
/// <param name="Client">The peer's client endpoint, or null if it has no usable address.</param>
/// <param name="IsConnected">Whether the reporting node is connected to the peer.</param>
/// <param name="IsVoting">Whether the peer is a voter.</param>
internal sealed record RaftPeer(long Id, RedisEndpoint? Client, bool IsConnected, bool IsVoting);
