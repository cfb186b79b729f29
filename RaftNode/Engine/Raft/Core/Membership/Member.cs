namespace RaftNode.Raft.Core.Membership;

/// <summary>Describes a node in a Raft group.</summary>
/// <param name="Id">The node ID. IDs are nonzero and are never reused.</param>
/// <param name="Peer">The address on which the node accepts connections from other nodes.</param>
/// <param name="Client">The address on which the node accepts client connections.</param>
/// <param name="Role">Whether the node is a voter or a learner.</param>
internal sealed record Member(ulong Id, HostAndPort Peer, HostAndPort Client, MemberRole Role);
