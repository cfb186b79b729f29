using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class ReplicationScenarios
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void B8_members_that_were_restarted_keep_what_was_committed_and_drop_what_parts_from_it(int voters)
    {
        var group = new RaftGroup(voters);
        for (var i = 0; i < 10; i++)
        {
            group.Write();
            var leader = group.Elect();
            group.Isolate(leader.Id);
            for (var count = i; count >= 0; count--)
            {
                leader.Propose(group.NextPayload());
            }

            group.Run(1000);
            foreach (var member in group.Members)
            {
                member.Crash();
                member.Start();
            }

            group.Run(1000);
            group.Network.Heal();
            group.Settle();
        }
    }

    [Fact]
    public void J18_a_follower_with_a_divergent_tail_is_mended_in_few_messages()
    {
        var group = new RaftGroup(voters: 3, settings: TestMember.Impatient with { AppendBytes = 70 });
        group.Write();
        var old = group.Elect();
        group.Isolate(old.Id);
        for (var i = 0; i < 500; i++)
        {
            old.Propose(group.NextPayload());
        }

        group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);

        // Force another election, so that the leader's first probe falls inside the divergent tail.
        var second = group.Elect();
        second.Crash();
        second.Start();
        group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);
        var refusals = 0;
        group.Network.Filter = message =>
        {
            refusals += message is AppendReply { IsAccepted: false } ? 1 : 0;
            return true;
        };
        group.Network.Heal();
        group.Settle();

        Assert.InRange(refusals, 1, 5);
    }

    [Fact]
    public void J2_many_fail_overs_lose_nothing()
    {
        var group = new RaftGroup(voters: 3);
        var written = new List<long>();
        for (var i = 0; i < 10; i++)
        {
            written.Add(group.Write());
            var leader = group.Elect();
            switch (i % 3)
            {
                case 0:
                    leader.Crash();
                    group.Elect();
                    leader.Start();
                    break;
                case 1:
                    leader.Pause();
                    group.RunUntil(() => group.Leader is not null);
                    leader.Resume();
                    break;
                default:
                    Assert.Equal(TransferRefusal.None, leader.TransferTo(group.Members.First(member => member != leader).Id));
                    group.RunUntil(() => group.Leader is { } next && next != leader);
                    break;
            }

            group.Settle();
        }

        Assert.Equal(10, written.Distinct().Count());
        Assert.All(group.Members, member => Assert.True(member.State.Index >= written[^1]));
    }

    [Fact]
    public void B17_a_slow_member_does_not_slow_down_the_commit()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        group.Members.First(member => member != leader).SlowestWrite = TimeSpan.FromSeconds(1);
        var before = group.Agenda.Now;
        for (var i = 0; i < 100; i++)
        {
            group.Write();
        }

        Assert.True((group.Agenda.Now - before).TotalMilliseconds / 100 < 10);
        group.Settle();
    }

    [Fact]
    public void F9_what_a_client_waits_for_is_told_before_it_is_compacted()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var before = leader.State.Index;
        for (var i = 0; i < 20; i++)
        {
            leader.Propose(group.NextPayload());
        }

        // The node applies each committed entry and fails if one is missing. Take a snapshot after every simulation step.
        group.RunUntil(() =>
        {
            leader.TakeSnapshot(kept: 0);
            return leader.State.Index == before + 20;
        });
        Assert.Equal(before + 20, leader.Raft!.LogStart.Index + (leader.Raft.Last.Index - leader.Raft.LogStart.Index));
    }

    [Fact]
    public void B21_memory_is_bounded_while_a_member_is_dead_and_it_catches_up_from_the_disk()
    {
        var group = new RaftGroup(voters: 3, settings: TestMember.Impatient with { CachedBytes = 2000, AppendBytes = 500 });
        var leader = group.Elect();
        var dead = group.Members.First(member => member != leader);
        dead.Crash();
        for (var i = 0; i < 200; i++)
        {
            group.Write(100);
        }

        dead.Start();
        group.Settle();
        Assert.Equal(0, dead.SnapshotsInstalled);
    }

    [Fact]
    public void A_member_that_lost_acknowledged_entries_to_damage_gets_them_again()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Settle();
        var leader = group.Leader!;
        var damaged = group.Members.First(member => member != leader);
        damaged.Crash();
        damaged.Damage(index: 5);
        damaged.Start();
        Assert.True(damaged.Raft!.IsRepairing);
        group.Settle();

        Assert.False(damaged.Raft.IsRepairing);
        Assert.Equal(leader, group.Leader);
    }

    [Fact]
    public void K1_a_damaged_member_never_leads_with_a_hole()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Settle();
        var leader = group.Leader!;
        var others = group.Members.Where(member => member != leader).ToArray();
        others[1].Crash();
        group.Write();
        others[0].Crash();
        others[0].Damage(index: 5);
        leader.Crash();
        others[0].Start();
        others[1].Start();
        group.Run(10_000);
        Assert.Null(group.Leader);
        leader.Start();
        group.Write();
        group.Settle();
    }
}
