using System.Globalization;

namespace Simulation.Tests.Scripts;

/// <summary>Tests, in simulated time, how long the leader waits for a near cache that never acknowledges invalidations.</summary>
public sealed class CacheScripts
{
    /// <summary>The maximum latency of a write that doesn't wait for a near cache.</summary>
    private static readonly TimeSpan FastWrite = TimeSpan.FromMilliseconds(20);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_hung_client_delays_writes_only_once_and_for_at_most_its_lease(int nodeCount)
    {
        using var script = new ScriptedSimulation(nodeCount);
        var (began, length) = Cache(script, "a", "b");

        Assert.InRange(MeasureWrite(script, "SET", "uncached", "1"), TimeSpan.Zero, FastWrite);
        script.Execute(script.Leader, "SET", "a", "1");
        Assert.InRange(script.Simulator.Scheduler.Now - began, length, (length * 1.2) + FastWrite);
        Assert.InRange(MeasureWrite(script, "SET", "b", "1"), TimeSpan.Zero, FastWrite);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_restarted_group_has_no_leader_until_the_leases_expire(int nodeCount)
    {
        using var script = new ScriptedSimulation(nodeCount);
        var (began, length) = Cache(script, "a");

        script.Simulator.Nodes.ForEach(node => node.Crash(losesPower: false));
        script.Simulator.Nodes.ForEach(node => node.Restart());
        script.Simulator.RunUntil(() => script.Simulator.Leader is not null, "a leader");

        Assert.True(script.Simulator.Scheduler.Now - began > length * 1.2);
    }

    [Theory]
    [InlineData("RAFT.TRANSFER_LEADER")]
    [InlineData("RAFT.NODE REMOVE leader")]
    public void The_next_leader_takes_over_as_soon_as_the_leases_expire(string request)
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        var (began, length) = Cache(script, "a");
        var old = script.Leader;

        script.Send(old, request.Replace("leader", $"{old.Id}", StringComparison.Ordinal).Split(' '), _ => { });
        script.Simulator.RunUntil(() => script.Simulator.Leader is { } leader && leader != old, "another leader");

        Assert.InRange(script.Simulator.Scheduler.Now - began, length, script.Simulator.ElectionTime);
    }

    [Fact]
    public void A_leader_keeps_serving_while_a_leadership_transfer_waits_for_leases()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        Cache(script, "a");
        script.Send(script.Leader, ["RAFT.TRANSFER_LEADER"], _ => { });
        script.Run(milliseconds: 10);

        Assert.InRange(MeasureWrite(script, "SET", "uncached", "1"), TimeSpan.Zero, FastWrite);
    }

    [Fact]
    public void Reading_an_expired_key_during_a_write_pause_waits_for_the_near_cache()
    {
        using var script = new ScriptedSimulation(nodeCount: 3);
        script.Execute(script.Leader, "SET", "a", "1", "EX", "10");
        script.Execute(script.Leader, "CLIENT", "PAUSE", "60000", "WRITE");
        var (began, length) = Cache(script, "a");
        script.Leader.Clock.Step(TimeSpan.FromSeconds(10));

        Assert.Equal("_", script.Execute(script.Leader, "GET", "a"));
        Assert.True(script.Simulator.Scheduler.Now - began > length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_connection_that_receives_tracking_invalidations_cannot_open_a_cache(bool isRedirected)
    {
        using var script = new ScriptedSimulation(nodeCount: 1);
        var leases = new PushClient(script, script.Leader);
        var tracker = isRedirected ? new PushClient(script, script.Leader) : leases;
        tracker.Execute(isRedirected ? $"CLIENT TRACKING ON REDIRECT {leases.Execute("CLIENT ID")[1..]}" : "CLIENT TRACKING ON");

        Assert.Contains("before CLIENT TRACKING", leases.Execute("RAFT.CACHE OPEN"), StringComparison.Ordinal);

        tracker.Execute("CLIENT TRACKING OFF");
        Assert.Equal(leases.Execute("CLIENT ID"), leases.Execute("RAFT.CACHE OPEN"));
    }

    /// <summary>Caches keys from the leader and returns the start time and duration of the lease.</summary>
    private static (TimeSpan Began, TimeSpan Length) Cache(ScriptedSimulation script, params string[] keys)
    {
        var (leases, data) = (script.Connect(script.Leader), script.Connect(script.Leader));
        leases(["HELLO", "3"]);
        Assert.Equal("+OK", data(["CLIENT", "TRACKING", "ON", "REDIRECT", leases(["RAFT.CACHE", "OPEN"])[1..]]));
        data(["MGET", .. keys]);
        var began = script.Simulator.Scheduler.Now;
        var length = TimeSpan.FromMilliseconds(int.Parse(leases(["RAFT.CACHE", "LEASE", "0"])[1..], CultureInfo.InvariantCulture));
        Assert.True(length > 2 * FastWrite);
        return (began, length);
    }

    private static TimeSpan MeasureWrite(ScriptedSimulation script, params string[] write)
    {
        var began = script.Simulator.Scheduler.Now;
        Assert.Equal("+OK", script.Execute(script.Leader, write));
        return script.Simulator.Scheduler.Now - began;
    }
}
