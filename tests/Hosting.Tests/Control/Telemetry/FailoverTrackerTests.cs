using System.Diagnostics;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Model;

namespace Hosting.Tests.Control.Telemetry;

public sealed class FailoverTrackerTests
{
    private static readonly ActivitySource Source = new(nameof(FailoverTrackerTests));
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly FailoverPhase[] Phases = [new("detection", "+sdown master")];

    private readonly FailoverTracker _tracker = new(() => new(Source));
    private int _seconds;

    [Fact]
    public void A_primary_that_only_misses_polls_gets_no_trace()
    {
        Poll(Primary("a"), Replica("b", "a"));
        Assert.Empty(Poll(Silent("a"), Replica("b", "a")));
        Assert.Null(_tracker.Current);
        Assert.Empty(Poll(Primary("a"), Replica("b", "a")));
    }

    [Fact]
    public void A_poll_that_began_before_a_kill_does_not_end_the_outage()
    {
        Poll(Primary("a"), Replica("b", "a"));
        _tracker.RecordFault("a", "was killed", new(At(2.05), At(2.05)));
        Assert.Empty(Poll(Primary("a"), Replica("b", "a")));

        var failover = Assert.Single(Poll(Silent("a"), Primary("b"))).Failover;

        Assert.Equal("failover to b: a was killed", Build(failover)[0].Name);
    }

    [Fact]
    public void A_partitioned_primary_that_keeps_its_slots_is_replaced_once()
    {
        Poll(Primary("a", 0, 99), Replica("b", "a"));
        Poll(Replica("a", "b"), Primary("b", 0, 99));

        Assert.Equal("a", Assert.Single(Poll(Primary("a", 0, 99), Primary("b", 0, 99))).Failover.NewPrimary);
        Assert.Empty(Poll(Primary("a", 0, 99), Primary("b", 0, 99)));
        Assert.Equal("b", Assert.Single(Poll(Primary("a", 0, 99), Replica("b", "a"))).Follower?.Node);
    }

    [Fact]
    public void Adding_and_removing_a_shard_is_not_a_failover()
    {
        Poll(Primary("a", 0, 99));
        Assert.Empty(Poll(Primary("a", 0, 49), Primary("b", 50, 99)));
        Assert.Empty(Poll(Primary("b", 0, 99)));
    }

    [Fact]
    public void A_request_that_failed_is_an_error_and_does_not_explain_a_later_failover()
    {
        Poll(Primary("a"), Replica("b", "a"));
        _tracker.RecordRequest(new(PromotionReason.Planned, At(1.2)) { End = At(1.5) }, replica: null);

        var updates = Enumerable.Range(0, 5).SelectMany(_ => Poll(Primary("a"), Replica("b", "a"))).ToList();

        Assert.NotNull(Build(Assert.Single(updates).Failover)[0].Error);
        Assert.Equal(false, Build(Assert.Single(Poll(Silent("a"), Primary("b"))).Failover)[0].Attributes["redis.failover.planned"]);
    }

    [Fact]
    public void A_promotion_just_after_its_request_timed_out_is_the_same_failover()
    {
        Poll(Primary("a"), Replica("b", "a"));
        _tracker.RecordRequest(new(PromotionReason.Planned, At(1.2)) { End = At(1.5) }, replica: null);
        Assert.Empty(Poll(Primary("a"), Replica("b", "a")));

        Assert.Equal("planned failover to b", Build(Poll(Replica("a", "b"), Primary("b"))[0].Failover)[0].Name);
    }

    [Fact]
    public void A_request_for_any_shard_joins_the_failure_that_it_resolves()
    {
        Poll(Primary("a", 0, 49), Replica("b", "a"), Primary("c", 50, 99));
        Poll(Silent("a"), Replica("b", "a"), Primary("c", 50, 99));
        _tracker.RecordRequest(new(PromotionReason.Forced, At(2.2)) { End = At(2.5), Promoted = "b" }, replica: null);

        var updates = Enumerable.Range(0, 5).SelectMany(_ => Poll(Silent("a"), Primary("b", 0, 49), Primary("c", 50, 99))).ToList();

        Assert.Equal(PromotionReason.Forced, Assert.Single(updates).Failover.Request?.Reason);
    }

    [Fact]
    public void A_primary_that_fails_while_its_slots_are_moving_is_replaced_by_its_replica()
    {
        Poll(Primary("a", 0, 49), Replica("b", "a"), Primary("c", 50, 99));
        Assert.Empty(Poll(Silent("a"), Replica("b", "a"), Primary("c", 40, 99)));

        Assert.Equal("b", Assert.Single(Poll(Silent("a"), Primary("b", 0, 39), Primary("c", 40, 99))).Failover.NewPrimary);
    }

    [Fact]
    public void A_replaced_primary_does_not_take_over_when_its_successor_misses_a_poll()
    {
        FailAndPromote();

        Assert.Empty(Poll(Primary("a"), Silent("b")));
        Assert.Empty(Poll(Primary("a") with { IsPrimary = false }, Primary("b")));
    }

    [Fact]
    public void Restarting_the_whole_topology_is_not_a_failover()
    {
        Poll(Primary("a"), Replica("b", "a"));
        Poll(Silent("a") with { HasExited = true }, Silent("b") with { HasExited = true });

        Assert.Empty(Poll(Replica("a", "b"), Primary("b")));
    }

    [Fact]
    public void The_lag_is_what_the_old_primary_had_beyond_the_promoted_replica()
    {
        Poll(Primary("a") with { Info = Info("master_replid", "master_repl_offset", 1500) }, Replica("b", "a"));

        var updates = Poll(Silent("a"), Primary("b") with { Info = Info("master_replid2", "second_repl_offset", 1001) });

        var attributes = Build(updates[0].Failover)[0].Attributes;
        Assert.Equal(500L, attributes["redis.failover.min_lag_bytes"]);
        Assert.Null(attributes["redis.failover.lag_bytes"]);

        static Dictionary<string, string> Info(string id, string offset, int value) => new() { [id] = "stream", [offset] = $"{value}" };
    }

    [Theory]
    [InlineData("1:M 01 Jan 2030 17:30:02.700 *")]
    [InlineData("""{"time":"2030-01-01T12:00:02.700Z","message":""")]
    public void A_phase_ends_at_the_time_that_the_server_logged_in_any_time_zone(string prefix)
    {
        var spans = Build(
            FailAndPromote(),
            "2030-01-01T12:00:02.4600000Z 1:X 01 Jan 2030 04:00:02.400 # +sdown master mymaster",
            $"2030-01-01T12:00:02.9900000Z {prefix} MASTER MODE enabled");

        Assert.Equal(
            ["failover to b: a stopped responding", "detection (since the last poll)", "promotion of b"], spans.Select(span => span.Name));
        Assert.Equal(At(2.4), spans[1].End, TimeSpan.FromMilliseconds(1));
        Assert.Equal(At(2.7), spans[2].End, TimeSpan.FromMilliseconds(1));
    }

    [Fact]
    public void A_log_that_contradicts_the_polls_is_ignored_and_the_time_is_marked_as_a_bound()
    {
        var spans = Build(
            FailAndPromote(),
            "2030-01-01T12:00:02.4000000Z 1:X 01 Jan 2030 12:00:02.400 # +sdown master mymaster",
            "2030-01-01T12:00:09.0000000Z 1:M 01 Jan 2030 12:00:09.000 * MASTER MODE enabled");

        var promotion = Assert.Single(spans.Skip(1));
        Assert.StartsWith("promotion of b (polled, up to 1100 ms late)", promotion.Name, StringComparison.Ordinal);
        Assert.Equal(At(3.1), promotion.End);
        Assert.Equal(At(2), promotion.Attributes["redis.time.earliest"]);
    }

    private static DateTimeOffset At(double seconds) => Start.AddMilliseconds(Math.Round(seconds * 1000));

    private static NodeSample Primary(string name) => new(name, NodeRole.Master) { IsPrimary = true, IsHealthy = true };

    private static NodeSample Primary(string name, int first, int last) => Primary(name) with { Slots = [new(first, last)] };

    private static NodeSample Replica(string name, string primary) => new(name, NodeRole.Replica) { Follows = primary, IsHealthy = true };

    private static NodeSample Silent(string name) => new(name, NodeRole.Unknown);

    private static IReadOnlyList<TraceSpan> Build(Failover failover, params string[] lines) =>
        new FailoverSpans(failover, Phases, new(lines.Select(line => ServerLog.Parse("b", line)!))).Build(isSynchronous: false);

    private Failover FailAndPromote()
    {
        Poll(Primary("a"), Replica("b", "a"));
        Poll(Silent("a"), Replica("b", "a"));
        return Assert.Single(Poll(Silent("a"), Primary("b"))).Failover;
    }

    /// <summary>Records a poll that begins a second after the previous one, and takes 100 ms.</summary>
    private IReadOnlyList<FailoverUpdate> Poll(params NodeSample[] nodes) =>
        _tracker.Observe(new(new(At(++_seconds), At(_seconds + 0.1)), nodes));
}
