using RaftNode.Raft.Wal;
using Simulation.Nemeses;

namespace Simulation.Tests.Scripts;

/// <summary>Tests single requests to an idle Raft group, where no other traffic can mask a missed wakeup.</summary>
public sealed class IdleScripts
{
    /// <summary>
    /// The maximum latency of a prompt reply. It allows for client and peer round trips at up to 2 ms per hop, and is well below the 60 ms
    /// heartbeat interval.
    /// </summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(15);

    [Fact]
    public void A_follower_asks_the_leader_about_a_read_at_once()
    {
        using var script = new ScriptedLife(founders: 3);
        script.Ask(script.Leader, "SET", "a", "1");
        script.Settle();

        for (var i = 0; i < 10; i++)
        {
            script.Run(milliseconds: 7 * i);
            var before = script.Life.Agenda.Now;
            Assert.Equal("$1", script.Ask(script.Followers.First(), "GET", "a"));
            Assert.InRange(script.Life.Agenda.Now - before, TimeSpan.Zero, Soon);
        }
    }

    [Fact]
    public void A_leader_hands_over_at_once()
    {
        using var script = new ScriptedLife(founders: 3);
        script.Settle();

        for (var i = 0; i < 10; i++)
        {
            script.Run(milliseconds: 200 + (7 * i));
            var before = script.Life.Agenda.Now;
            Assert.Equal("+OK", script.Ask(script.Leader, "RAFT.TRANSFER_LEADER"));
            Assert.InRange(script.Life.Agenda.Now - before, TimeSpan.Zero, 2 * Soon);
            script.Life.RunUntil(() => script.Life.Leader is not null, "the next leader");
        }
    }

    [Fact]
    public void A_member_whose_disk_is_full_says_that_it_takes_no_snapshot_and_loads_its_data_once_there_is_room()
    {
        using var script = new ScriptedLife(founders: 3, new Tuning { Log = new LogLimits { SegmentBytes = 500, PlaceBytes = 10 } });
        var full = script.Followers.First();
        full.HasDiskFault = true;
        full.Disk.Room = 0;
        script.Ask(script.Leader, "SET", "a", new string('a', 1000));
        script.Life.RunUntil(() => full.Core is null, "the node to go offline");

        Assert.StartsWith("-ERR cannot take a snapshot", script.Ask(full, "RAFT.SNAPSHOT"), StringComparison.Ordinal);

        Assert.StartsWith("-CLUSTERDOWN No raft leader: this node's disk is full", script.Ask(full, "GET", "a"), StringComparison.Ordinal);
        Assert.Contains("raft_problem:this node's disk is full", script.Ask(full, "RAFT.INFO"), StringComparison.Ordinal);

        // Free enough space for the node to restart, but not for the entries that it missed.
        full.Disk.Room = 500;
        script.Run(milliseconds: 3000);
        Assert.DoesNotContain("The Raft log is writable again", script.Story, StringComparison.Ordinal);

        DiskNemesis.Empty(full);
        script.Life.RunUntil(() => full.Core is not null, "the node to come back online");
        script.Settle();
        Assert.Contains("The Raft log is writable again", script.Story, StringComparison.Ordinal);
        Assert.Equal("+OK", script.Ask(full, "RAFT.SNAPSHOT"));
    }
}
