using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Latency;
using RaftNode.Server.Instrumentation;

namespace RaftNode.Tests.Server.Features.Latency;

public sealed class LatencyMonitorTests
{
    private static readonly long TicksPerMillisecond = System.Diagnostics.Stopwatch.Frequency / 1000;

    [Fact]
    public void The_monitor_keeps_the_maximum_per_second_and_the_all_time_maximum()
    {
        var monitor = new LatencyMonitor(new LatencySettings { ThresholdMilliseconds = 5 });
        monitor.Add(LatencyMonitor.Command, 30 * TicksPerMillisecond, now: 1_000);
        monitor.Add(LatencyMonitor.Command, 20 * TicksPerMillisecond, now: 1_999);
        monitor.Add(LatencyMonitor.Command, 10 * TicksPerMillisecond, now: 2_000);

        var events = monitor.Events[LatencyMonitor.Command];
        Assert.Equal([new LatencySample(1, 30), new LatencySample(2, 10)], events.Samples);
        Assert.Equal(30, events.WorstMilliseconds);
    }

    [Fact]
    public void The_last_160_samples_are_kept()
    {
        var events = new LatencyEvents();
        for (var second = 1; second <= 200; second++)
        {
            events.Add(second, second);
        }

        Assert.Equal(160, events.Samples.Count);
        Assert.Equal(new LatencySample(41, 41), events.Samples[0]);
    }

    [Fact]
    public void No_samples_are_recorded_without_a_threshold()
    {
        var monitor = new LatencyMonitor(new LatencySettings());

        monitor.End(LatencyMonitor.ExpireCycle, monitor.Start(), now: 1);

        Assert.Equal(long.MaxValue, new LatencySettings().ThresholdTicks);
        Assert.Empty(monitor.Events);
    }

    [Fact]
    public void Reset_clears_one_event_by_case_insensitive_name_or_all_events()
    {
        var monitor = new LatencyMonitor(new LatencySettings { ThresholdMilliseconds = 1 });
        monitor.Add(LatencyMonitor.Command, TicksPerMillisecond, now: 1);
        monitor.Add(LatencyMonitor.Snapshot, TicksPerMillisecond, now: 1);

        Assert.Equal(0, monitor.Reset("nosuch"));
        Assert.Equal(1, monitor.Reset("COMMAND"));
        Assert.Equal(1, monitor.Reset());
    }

    [Fact]
    public void A_graph_has_a_column_for_each_sample_with_its_age_below()
    {
        var events = new LatencyEvents();
        foreach (var (second, milliseconds) in ((long, long)[])[(100, 10), (3650, 5), (3700, 100)])
        {
            events.Add(second, milliseconds);
        }

        Assert.Equal(
            $"command - high 100 ms, low 5 ms (all time high 100 ms)\n{new string('-', 80)}\n  #\n  |\n  |\n__|\n   \n155\nh5s\n s \n",
            LatencyGraph.Render("command", events, now: 3705));
    }
}
