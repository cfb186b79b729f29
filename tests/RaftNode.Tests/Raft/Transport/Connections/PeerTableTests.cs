using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Connections;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Codec;

namespace RaftNode.Tests.Raft.Transport.Connections;

public sealed class PeerTableTests
{
    private readonly PeerTable _peers = new(new TransportSettings { Cluster = "c", Id = 1, Secret = default });

    [Fact]
    public void A_joining_node_accepts_any_authenticated_peer() => Assert.Null(GetRejection(7));

    [Fact]
    public void An_unknown_peer_is_accepted_unless_the_membership_is_known_to_be_current()
    {
        Update(SampleMessages.Members(1, 2, 3), areLatest: false);
        Assert.Null(GetRejection(4));
        _peers.GetOrAdd(4);

        Update(SampleMessages.Members(1, 2, 3));

        Assert.Equal(RejectionReason.Stranger, GetRejection(4));
        Assert.NotNull(_peers.Find(4)!.LeavesAt);
        Assert.Null(GetRejection(2));
    }

    [Fact]
    public void B19_a_removed_node_is_always_rejected()
    {
        Update(MemberSet.Create(SampleMessages.Members(1, 2).Members, retired: [3]), areLatest: false);

        Assert.Equal(RejectionReason.Removed, GetRejection(3));
    }

    [Fact]
    public void The_number_of_unknown_peers_is_limited_to_the_maximum_group_size()
    {
        for (var id = 100UL; id < 100 + MemberSet.MaxMembers; id++)
        {
            Assert.Null(GetRejection(id));
            _peers.GetOrAdd(id);
        }

        Assert.Equal(RejectionReason.Stranger, GetRejection(1000));
        Assert.Null(GetRejection(100));
    }

    [Fact]
    public void Update_returns_only_new_or_moved_peers()
    {
        Assert.Equal([2UL, 3], Update(SampleMessages.Members(1, 2, 3)));
        Assert.Empty(Update(SampleMessages.Members(1, 2, 3)));

        var moved = SampleMessages.Members(1, 2, 3).Members.Select(member =>
            member.Id == 3 ? member with { Peer = new HostAndPort("elsewhere", 1) } : member);
        Assert.Equal([3UL], Update(MemberSet.Create(moved)));
    }

    [Fact]
    public void A_departing_peer_is_restored_when_its_removal_is_rolled_back()
    {
        Update(SampleMessages.Members(1, 2, 3));
        Update(SampleMessages.Members(1, 2));
        Assert.NotNull(_peers.Find(3)!.LeavesAt);

        Assert.Equal([3UL], Update(SampleMessages.Members(1, 2, 3)));
        Assert.Null(_peers.Find(3)!.LeavesAt);
    }

    private List<ulong> Update(MemberSet members, bool areLatest = true) =>
        [.. _peers.Update(members, areLatest, TimeSpan.Zero).Select(peer => peer.Id)];

    private RejectionReason? GetRejection(ulong id) => _peers.CheckPeer(new PeerIdentity(id, Guid.Empty))?.Reason;
}
