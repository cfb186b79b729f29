namespace RedisLib.Modes.Raft;

/// <summary>Another member of a Raft group as one of them sees it.</summary>
/// <param name="Id">The member's id.</param>
/// <param name="Client">The address at which it answers clients, or null when the address is unreachable.</param>
/// <param name="IsConnected">Whether messages can be sent to it.</param>
/// <param name="IsVoting">Whether it counts for majorities.</param>
internal sealed record RaftPeer(long Id, RedisEndpoint? Client, bool IsConnected, bool IsVoting);
