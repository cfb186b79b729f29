using System.Diagnostics;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Measures commands. Of several in a row the end of one is the beginning of the next, so that each costs one look at the clock.
/// </summary>
internal sealed class CommandMeter(
    SlowThreshold slow, LatencySettings latency, LatencyMonitor monitor, ServerStatistics statistics, CommandSpans spans)
{
    private static readonly double NanosecondsInTick = 1e9 / Stopwatch.Frequency;

    /// <summary>The time at which the command before ended, in ticks of the stopwatch.</summary>
    public long Now { get; private set; }

    /// <summary>Receives each slow command while it is still in the context, with its duration in nanoseconds.</summary>
    public Action<CommandContext, long>? TookLong { get; set; }

    /// <summary>Takes the time before the first of several commands.</summary>
    public void BeginBatch() => Now = Stopwatch.GetTimestamp();

    /// <summary>Takes the time after a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="context">The context of the command.</param>
    /// <param name="start">The time at which the command began.</param>
    public void End(Command command, CommandContext context, long start)
    {
        Now = Stopwatch.GetTimestamp();
        var ticks = Now - start;
        var nanoseconds = (long)(ticks * NanosecondsInTick);
        command.Statistics.Add(nanoseconds, latency.Tracks);
        statistics.Commands++;
        if (ticks >= latency.ThresholdTicks)
        {
            monitor.Add(command.Flags.Has(CommandFlags.Fast) ? LatencyMonitor.FastCommand : LatencyMonitor.Command, ticks, context.Now);
        }

        var isSlow = ticks >= slow.Ticks;
        if (isSlow && !command.Flags.Has(CommandFlags.SkipSlowlog))
        {
            TookLong?.Invoke(context, nanoseconds);
        }

        if (spans.IsWanted || isSlow)
        {
            spans.Add(command, context, nanoseconds, isSlow);
        }
    }
}
