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
    public void Who_joins_knows_nobody_and_lets_everybody_in_who_knows_the_secret() => Assert.Null(Judge(7));

    [Fact]
    public void A_later_member_that_is_not_known_here_yet_may_come_unless_all_are_known()
    {
        Update(SomeMessages.Members(1, 2, 3), areLatest: false);
        Assert.Null(Judge(4));
        _peers.Meet(4);

        Update(SomeMessages.Members(1, 2, 3));

        Assert.Equal(RefusalReason.Stranger, Judge(4));
        Assert.NotNull(_peers.Find(4)!.LeavesAt);
        Assert.Null(Judge(2));
    }

    [Fact]
    public void B19_a_member_that_was_removed_never_comes_back()
    {
        Update(MemberSet.Of(SomeMessages.Members(1, 2).Members, retired: [3]), areLatest: false);

        Assert.Equal(RefusalReason.Removed, Judge(3));
    }

    [Fact]
    public void Strangers_are_no_more_than_a_cluster_can_have_members()
    {
        for (var id = 100UL; id < 100 + MemberSet.MaxMembers; id++)
        {
            Assert.Null(Judge(id));
            _peers.Meet(id);
        }

        Assert.Equal(RefusalReason.Stranger, Judge(1000));
        Assert.Null(Judge(100));
    }

    [Fact]
    public void Only_members_that_are_new_or_have_moved_are_news()
    {
        Assert.Equal([2UL, 3], Update(SomeMessages.Members(1, 2, 3)));
        Assert.Empty(Update(SomeMessages.Members(1, 2, 3)));

        var moved = SomeMessages.Members(1, 2, 3).Members.Select(member => member.Id == 3 ? member with { Peer = new HostAndPort("elsewhere", 1) } : member);
        Assert.Equal([3UL], Update(MemberSet.Of(moved)));
    }

    [Fact]
    public void Who_leaves_may_come_back_when_the_change_is_rolled_back()
    {
        Update(SomeMessages.Members(1, 2, 3));
        Update(SomeMessages.Members(1, 2));
        Assert.NotNull(_peers.Find(3)!.LeavesAt);

        Assert.Equal([3UL], Update(SomeMessages.Members(1, 2, 3)));
        Assert.Null(_peers.Find(3)!.LeavesAt);
    }

    private List<ulong> Update(MemberSet members, bool areLatest = true) => [.. _peers.Update(members, areLatest, TimeSpan.Zero).Select(peer => peer.Id)];

    private RefusalReason? Judge(ulong id) => _peers.Judge(new PeerIdentity(id, Guid.Empty))?.Reason;
}
