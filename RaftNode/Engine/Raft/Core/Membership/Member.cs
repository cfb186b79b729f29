namespace RaftNode.Raft.Core.Membership;

/// <summary>A member of the cluster.</summary>
/// <param name="Id">The member's id: never 0, and never reused.</param>
/// <param name="Peer">The address at which it listens for other members.</param>
/// <param name="Client">The address at which it listens for clients.</param>
/// <param name="Role">Voter or learner.</param>
internal sealed record Member(ulong Id, HostAndPort Peer, HostAndPort Client, MemberRole Role);
