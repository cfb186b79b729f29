using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftViewTests
{
    private static readonly RedisEndpoint[] Configured = [At(1), At(2), At(3)];

    [Fact]
    public void The_leader_serves_writes_and_followers_serve_reads()
    {
        var view = CreateView(Follower(1, of: 2, 2, 3), Leader(2, 1, 3), Follower(3, of: 2, 1, 2));

        Assert.Equal(At(2), view.Leader);
        Assert.Equal([At(1), At(3)], view.Followers);
        Assert.Equal(Configured, view.Known);
    }

    [Fact]
    public void An_unresponsive_leader_is_kept_while_followers_still_report_it() =>
        Assert.Equal(At(2), CreateView(Follower(1, of: 2, 2, 3), Unresponsive(2), Follower(3, of: 2, 1, 2)).Leader);

    [Fact]
    public void There_is_no_leader_if_no_node_reports_one()
    {
        Assert.Null(CreateView(Follower(1, of: -1, 2, 3), Unresponsive(2), Follower(3, of: -1, 1, 2)).Leader);
        Assert.Null(CreateView(Unresponsive(1), Unresponsive(2), Unresponsive(3)).Leader);
    }

    [Fact]
    public void There_is_no_leader_if_the_reported_leader_is_not_ready_or_does_not_claim_leadership()
    {
        Assert.Null(CreateView(Leader(1, 2) with { IsServing = false }, Follower(2, of: 1, 1)).Leader);
        Assert.Null(CreateView(Follower(1, of: -1, 2), Follower(2, of: 1, 1)).Leader);
    }

    [Fact]
    public void A_leader_from_an_older_term_is_ignored()
    {
        var late = Follower(3, of: 2, 1, 2).With(info => info with { Term = 2 });

        var view = CreateView(Leader(1, 2, 3), Unresponsive(2), late);

        Assert.Equal(At(2), view.Leader);
        Assert.Empty(view.Followers);
    }

    [Fact]
    public void Unconfigured_nodes_are_discovered_from_the_leader()
    {
        var view = CreateView(Leader(1, 2, 4), Follower(2, of: 1, 1, 4), Unresponsive(3));

        Assert.Equal([At(1), At(2), At(3), At(4)], view.Known);
        Assert.Equal(view.Known, RaftView.Create([Follower(2, of: -1, 1, 4)], Configured, view).Known);
    }

    [Fact]
    public void The_other_nodes_are_discovered_from_a_single_follower() =>
        Assert.Equal([At(2), At(1), At(3)], RaftView.Create([Follower(2, of: 1, 1, 3)], [At(2)], before: null).Known);

    [Fact]
    public void A_node_reachable_at_a_configured_address_is_not_also_queried_at_its_announced_address()
    {
        var leader = Leader(1, 2)
            .With(info => info with { Peers = [new RaftPeer(2, new RedisEndpoint("inside", 6379), IsConnected: true, IsVoting: true)] });

        Assert.Equal(Configured, CreateView(leader, Follower(2, of: 1, 1), Unresponsive(3)).Known);
    }

    [Fact]
    public void Servers_outside_the_group_do_not_serve_reads() =>
        Assert.Equal([At(2)], CreateView(Leader(1, 2), Follower(2, of: 1, 1), NewNode(3)).Followers);

    private static RaftView CreateView(params RaftNodeReport[] reports) => RaftView.Create(reports, Configured, before: null);
}
