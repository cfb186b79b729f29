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
            var target = group.Nodes.First(node => node != leader);
            Assert.Equal(TransferError.None, leader.TransferTo(target.Id));
            group.RunUntil(() => target.Raft!.IsEstablishedLeader, 100);
            Assert.Equal([TransferResult.SteppedDown], leader.Transfers);
            leader.Transfers.Clear();
        }
    }

    [Fact]
    public void B18_a_transfer_to_a_dead_target_is_aborted_without_a_leader_change()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var target = group.Nodes.First(node => node != leader);
        target.Crash();
        Assert.Equal(TransferError.None, leader.TransferTo(target.Id));
        Assert.Equal(ProposalError.Transferring, leader.Propose([]).Error);
        group.RunUntil(() => leader.Transfers.Count > 0, 700);

        Assert.Equal([TransferResult.Aborted], leader.Transfers);
        group.Write();
        Assert.Equal(1, group.Leaders.Elections);
    }

    [Fact]
    public void B18_a_target_that_is_behind_catches_up_first()
    {
        var group = new RaftGroup(voters: 3, settings: TestNode.FastSettings with { AppendBytes = 1000 });
        var leader = group.Elect();
        var target = group.Nodes.First(node => node != leader);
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
    public void F2_writes_resume_after_quorum_loss_interrupts_a_transfer()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        group.Isolate(leader.Id);
        leader.TransferTo(group.Nodes.First(node => node != leader).Id);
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
    public void B5_a_delayed_transfer_request_causes_no_stale_lease_read()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var target = group.Nodes.First(node => node != leader);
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
        group.Network.CutOneWay(group.Nodes.Single(node => node != leader && node != target).Id, leader.Id);
        target.Receive(late!);
        group.RunUntil(() => target.Raft!.IsEstablishedLeader, 200);
        group.Network.Heal();
        target.Propose(group.NextPayload());
        group.RunUntil(() => target.Raft!.Commit == target.Raft.Last.Index, 200);
        leader.Read(mayUseLease: true);
        group.Run(1000);
    }
}
