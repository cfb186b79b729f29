using System.Globalization;

namespace Simulation.Tests.Scripts;

/// <summary>Tests, in simulated time, how long the leader waits for a near cache that never acknowledges invalidations.</summary>
public sealed class CacheScripts
{
    /// <summary>The maximum latency of a write that doesn't wait for a near cache.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(20);

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_client_that_hangs_delays_others_by_its_lease_at_most_and_once(int founders)
    {
        using var script = new ScriptedLife(founders);
        var (began, length) = Cache(script, "a", "b");

        Assert.InRange(TimeOf(script, "SET", "uncached", "1"), TimeSpan.Zero, Moment);
        script.Ask(script.Leader, "SET", "a", "1");
        Assert.InRange(script.Life.Agenda.Now - began, length, (length * 1.2) + Moment);
        Assert.InRange(TimeOf(script, "SET", "b", "1"), TimeSpan.Zero, Moment);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_group_that_restarts_at_once_has_no_leader_until_the_leases_have_ended(int founders)
    {
        using var script = new ScriptedLife(founders);
        var (began, length) = Cache(script, "a");

        script.Life.Nodes.ForEach(node => node.Crash(losesPower: false));
        script.Life.Nodes.ForEach(node => node.StartAgain());
        script.Life.RunUntil(() => script.Life.Leader is not null, "a leader");

        Assert.True(script.Life.Agenda.Now - began > length * 1.2);
    }

    [Theory]
    [InlineData("RAFT.TRANSFER_LEADER")]
    [InlineData("RAFT.NODE REMOVE leader")]
    public void The_next_leader_takes_over_right_after_the_leases_have_ended(string request)
    {
        using var script = new ScriptedLife(founders: 3);
        var (began, length) = Cache(script, "a");
        var old = script.Leader;

        script.Begin(old, request.Replace("leader", $"{old.Id}", StringComparison.Ordinal).Split(' '), _ => { });
        script.Life.RunUntil(() => script.Life.Leader is { } leader && leader != old, "another leader");

        Assert.InRange(script.Life.Agenda.Now - began, length, script.Life.ElectionTime);
    }

    [Fact]
    public void A_leader_serves_while_its_handover_waits_for_leases()
    {
        using var script = new ScriptedLife(founders: 3);
        Cache(script, "a");
        script.Begin(script.Leader, ["RAFT.TRANSFER_LEADER"], _ => { });
        script.Run(milliseconds: 10);

        Assert.InRange(TimeOf(script, "SET", "uncached", "1"), TimeSpan.Zero, Moment);
    }

    [Fact]
    public void A_read_that_finds_a_key_expired_and_may_not_remove_it_waits_for_the_cache()
    {
        using var script = new ScriptedLife(founders: 3);
        script.Ask(script.Leader, "SET", "a", "1", "EX", "10");
        script.Ask(script.Leader, "CLIENT", "PAUSE", "60000", "WRITE");
        var (began, length) = Cache(script, "a");
        script.Leader.Clock.Step(TimeSpan.FromSeconds(10));

        Assert.Equal("_", script.Ask(script.Leader, "GET", "a"));
        Assert.True(script.Life.Agenda.Now - began > length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_connection_that_gets_plain_invalidations_opens_no_cache(bool isRedirected)
    {
        using var script = new ScriptedLife(founders: 1);
        var leases = new PushClient(script, script.Leader);
        var tracker = isRedirected ? new PushClient(script, script.Leader) : leases;
        tracker.Ask(isRedirected ? $"CLIENT TRACKING ON REDIRECT {leases.Ask("CLIENT ID")[1..]}" : "CLIENT TRACKING ON");

        Assert.Contains("before CLIENT TRACKING", leases.Ask("RAFT.CACHE OPEN"), StringComparison.Ordinal);

        tracker.Ask("CLIENT TRACKING OFF");
        Assert.Equal(leases.Ask("CLIENT ID"), leases.Ask("RAFT.CACHE OPEN"));
    }

    /// <summary>Caches keys from the leader and returns the start time and duration of the lease.</summary>
    private static (TimeSpan Began, TimeSpan Length) Cache(ScriptedLife script, params string[] keys)
    {
        var (leases, data) = (script.Connect(script.Leader), script.Connect(script.Leader));
        leases(["HELLO", "3"]);
        Assert.Equal("+OK", data(["CLIENT", "TRACKING", "ON", "REDIRECT", leases(["RAFT.CACHE", "OPEN"])[1..]]));
        data(["MGET", .. keys]);
        var began = script.Life.Agenda.Now;
        var length = TimeSpan.FromMilliseconds(int.Parse(leases(["RAFT.CACHE", "LEASE", "0"])[1..], CultureInfo.InvariantCulture));
        Assert.True(length > 2 * Moment);
        return (began, length);
    }

    private static TimeSpan TimeOf(ScriptedLife script, params string[] write)
    {
        var began = script.Life.Agenda.Now;
        Assert.Equal("+OK", script.Ask(script.Leader, write));
        return script.Life.Agenda.Now - began;
    }
}
