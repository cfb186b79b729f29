using RaftNode.Raft.Core;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class TransferScenarios
{
    [Fact]
    public void B18_under_load_the_leadership_moves_in_less_than_an_election_timeout()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 20; i++)
        {
            group.Write();
            var leader = group.Elect();
            leader.Propose(group.NextPayload());
            var target = group.Members.First(member => member != leader);
            Assert.Equal(TransferRefusal.None, leader.TransferTo(target.Id));
            group.RunUntil(() => target.Raft!.IsEstablishedLeader, 100);
            Assert.Equal([TransferEnd.SteppedDown], leader.Transfers);
            leader.Transfers.Clear();
        }
    }

    [Fact]
    public void B18_a_target_that_is_dead_or_dies_leaves_the_leader_as_it_was()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var target = group.Members.First(member => member != leader);
        target.Crash();
        Assert.Equal(TransferRefusal.None, leader.TransferTo(target.Id));
        Assert.Equal(ProposalRefusal.Transferring, leader.Propose([]).Refusal);
        group.RunUntil(() => leader.Transfers.Count > 0, 700);

        Assert.Equal([TransferEnd.Aborted], leader.Transfers);
        group.Write();
        Assert.Equal(1, group.Leaders.Elections);
    }

    [Fact]
    public void B18_a_target_that_is_behind_catches_up_first()
    {
        var group = new RaftGroup(voters: 3, settings: TestMember.Impatient with { AppendBytes = 1000 });
        var leader = group.Elect();
        var target = group.Members.First(member => member != leader);
        target.Crash();
        for (var i = 0; i < 100; i++)
        {
            group.Write(100);
        }

        target.Start();
        leader.TransferTo(target.Id);
        group.RunUntil(() => target.Raft!.IsEstablishedLeader, 600);
        group.Settle();
    }

    /// <summary>Scenario F2: the leader loses its quorum during a leadership transfer and is later reelected.</summary>
    [Fact]
    public void F2_writes_go_on_after_a_transfer_that_a_lost_majority_ended()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        group.Isolate(leader.Id);
        leader.TransferTo(group.Members.First(member => member != leader).Id);
        group.Run(1500);
        group.Network.Heal();
        group.Settle();
        var now = group.Leader!;
        if (now != leader)
        {
            now.TransferTo(leader.Id);
            group.RunUntil(() => leader.Raft!.IsEstablishedLeader);
        }

        group.Write();
        Assert.Equal(0UL, leader.Raft!.TransferTarget);
    }

    /// <summary>
    /// Scenario B5: the transfer request arrives long after the transfer was aborted, while the followers still receive the leader's
    /// heartbeats.
    /// </summary>
    [Fact]
    public void B5_a_late_transfer_makes_no_lease_read_stale()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var target = group.Members.First(member => member != leader);
        RaftNode.Raft.Core.Messages.RaftMessage? late = null;
        group.Network.Filter = message =>
        {
            late = message is RaftNode.Raft.Core.Messages.TransferRequest ? message : late;
            return message is not RaftNode.Raft.Core.Messages.TransferRequest;
        };
        leader.TransferTo(target.Id);
        group.RunUntil(() => leader.Transfers.Count > 0);
        group.Run(500);
        group.Network.CutOneWay(target.Id, leader.Id);
        group.Network.CutOneWay(group.Members.Single(member => member != leader && member != target).Id, leader.Id);
        target.Receive(late!);
        group.RunUntil(() => target.Raft!.IsEstablishedLeader, 200);
        group.Network.Heal();
        target.Propose(group.NextPayload());
        group.RunUntil(() => target.Raft!.Commit == target.Raft.Last.Index, 200);
        leader.Read(mayUseLease: true);
        group.Run(1000);
    }
}
