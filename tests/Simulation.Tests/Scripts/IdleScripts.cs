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
    private static readonly TimeSpan MaxLatency = TimeSpan.FromMilliseconds(15);

    [Fact]
    public void A_follower_requests_a_read_index_immediately()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        script.Execute(script.Leader, "SET", "a", "1");
        script.WaitForCatchUp();

        for (var i = 0; i < 10; i++)
        {
            script.Run(milliseconds: 7 * i);
            var before = script.Simulator.Scheduler.Now;
            Assert.Equal("$1", script.Execute(script.Followers.First(), "GET", "a"));
            Assert.InRange(script.Simulator.Scheduler.Now - before, TimeSpan.Zero, MaxLatency);
        }
    }

    [Fact]
    public void A_leader_transfers_leadership_immediately()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        script.WaitForCatchUp();

        for (var i = 0; i < 10; i++)
        {
            script.Run(milliseconds: 200 + (7 * i));
            var before = script.Simulator.Scheduler.Now;
            Assert.Equal("+OK", script.Execute(script.Leader, "RAFT.TRANSFER_LEADER"));
            Assert.InRange(script.Simulator.Scheduler.Now - before, TimeSpan.Zero, 2 * MaxLatency);
            script.Simulator.RunUntil(() => script.Simulator.Leader is not null, "the next leader");
        }
    }

    [Fact]
    public void A_node_with_a_full_disk_rejects_snapshots_and_recovers_when_space_is_freed()
    {
        using var script = new ScriptedSimulation(
            nodeCount: 3, new Tuning { Log = new LogLimits { SegmentBytes = 500, IndexSpacingBytes = 10 } });
        var full = script.Followers.First();
        full.HasDiskFault = true;
        full.Disk.FreeBytes = 0;
        script.Execute(script.Leader, "SET", "a", new string('a', 1000));
        script.Simulator.RunUntil(() => full.Core is null, "the node to go offline");

        Assert.StartsWith("-ERR cannot take a snapshot", script.Execute(full, "RAFT.SNAPSHOT"), StringComparison.Ordinal);

        Assert.StartsWith(
            "-CLUSTERDOWN No raft leader: this node's disk is full", script.Execute(full, "GET", "a"), StringComparison.Ordinal);
        Assert.Contains("raft_problem:this node's disk is full", script.Execute(full, "RAFT.INFO"), StringComparison.Ordinal);

        // Free enough space for the node to restart, but not for the entries that it missed.
        full.Disk.FreeBytes = 500;
        script.Run(milliseconds: 3000);
        Assert.DoesNotContain("The Raft log is writable again", script.Trace, StringComparison.Ordinal);

        DiskNemesis.FreeSpace(full);
        script.Simulator.RunUntil(() => full.Core is not null, "the node to come back online");
        script.WaitForCatchUp();
        Assert.Contains("The Raft log is writable again", script.Trace, StringComparison.Ordinal);
        Assert.Equal("+OK", script.Execute(full, "RAFT.SNAPSHOT"));
    }
}
