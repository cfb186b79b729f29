using System.Globalization;
using System.Text;
using RaftNode.Server.Configuration;
using RaftNode.Server.Instrumentation;

namespace RaftNode.Server.Features.Latency;

/// <summary>
/// Generates the LATENCY DOCTOR report, which lists latency spikes and suggests remedies. See
/// https://redis.io/docs/latest/commands/latency-doctor/
/// </summary>
internal static class LatencyDoctor
{
    private static readonly (string Name, string Advice)[] Recommendations =
    [
        (LatencyMonitor.Command, "Use SLOWLOG GET to find slow commands, such as KEYS, SORT, or reads and writes of entire large "
            + "values. Use SCAN or range commands instead, or split the values."),
        (LatencyMonitor.FastCommand, "Commands that normally take microseconds were slow. Possible causes are a shortage of CPU time, "
            + "swapping and very long strings. Run `redis-cli --intrinsic-latency 100` on this machine to measure its baseline latency."),
        (LatencyMonitor.ExpireCycle, "Many keys expired at the same time. Add random jitter to their TTLs."),
        (LatencyMonitor.EvictionCycle, "Keys were evicted to free memory. "
            + "Lower maxmemory-eviction-tenacity to shorten each eviction cycle, or raise maxmemory to evict fewer keys."),
        (LatencyMonitor.EvictionDelete, "A large key was evicted. Split large values into smaller ones."),
        (LatencyMonitor.Snapshot, "A large value was modified during a snapshot and had to be copied. "
            + "Split very long strings, or take snapshots when write traffic is low."),
        (LatencyMonitor.LogWrite, "Writing to the AOF was slow. The disk may be busy or network-attached. Use a local disk, "
            + "and consider `no-appendfsync-on-rewrite yes`."),
        (LatencyMonitor.LogSync, "With `appendfsync always`, every batch of writes waits for an fsync. "
            + "Use `appendfsync everysec` or a faster disk."),
    ];

    public static string CreateReport(LatencyMonitor monitor, SlowThreshold slow, long now)
    {
        if (monitor.Events.Count == 0)
        {
            return monitor.ThresholdMilliseconds == 0
                ? "Latency monitoring is disabled. Use CONFIG SET latency-monitor-threshold <milliseconds> "
                    + "to record events that take at least that long.\n"
                : $"No latency spikes of {monitor.ThresholdMilliseconds} ms or more have been recorded.\n";
        }

        var report = new StringBuilder("Events that delayed clients:\n\n");
        var number = 0;
        foreach (var (name, events) in monitor.Events)
        {
            report.Append(CultureInfo.InvariantCulture, $"{++number}. {name}: {Describe(events, now)}\n");
        }

        report.Append("\nRecommendations:\n\n");
        foreach (var (_, advice) in Recommendations.Where(advice => monitor.Events.ContainsKey(advice.Name)))
        {
            report.Append("- ").Append(advice).Append('\n');
        }

        if (monitor.Events.ContainsKey(LatencyMonitor.Command) && !IsInSlowLog(slow, monitor.ThresholdMilliseconds * 1000))
        {
            report.Append(
                CultureInfo.InvariantCulture,
                $"- The slow log doesn't record all of these commands. To record them, run "
                + $"CONFIG SET slowlog-log-slower-than {monitor.ThresholdMilliseconds * 1000}.\n");
        }

        return report.ToString();
    }

    private static string Describe(LatencyEvents events, long now)
    {
        var samples = events.Samples;
        var average = (long)samples.Average(sample => sample.Milliseconds);
        var deviation = (long)samples.Average(sample => Math.Abs(sample.Milliseconds - average));
        var period = (double)Math.Max(1, now - samples[0].Seconds) / samples.Count;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{samples.Count} latency spikes (average {average}ms, mean deviation {deviation}ms, period {period:F2} sec). "
            + $"Worst all time event {events.WorstMilliseconds}ms.");
    }

    private static bool IsInSlowLog(SlowThreshold slow, long microseconds) => slow.Microseconds >= 0 && slow.Microseconds <= microseconds;
}
