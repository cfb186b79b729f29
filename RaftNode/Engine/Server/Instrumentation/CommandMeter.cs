using System.Diagnostics;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Measures command execution times. Within a batch, the end time of one command is the start time of the next, so each command reads the
/// clock only once.
/// </summary>
internal sealed class CommandMeter(
    SlowThreshold slow, LatencySettings latency, LatencyMonitor monitor, ServerStatistics statistics, CommandSpans spans)
{
    private static readonly double NanosecondsPerTick = 1e9 / Stopwatch.Frequency;

    /// <summary>Gets the stopwatch timestamp at which the previous command finished or the batch started.</summary>
    public long Now { get; private set; }

    /// <summary>Gets or sets the callback that is invoked for each slow command with its context and its duration in nanoseconds.</summary>
    public Action<CommandContext, long>? OnSlowCommand { get; set; }

    /// <summary>Records the start time of a batch of commands.</summary>
    public void BeginBatch() => Now = Stopwatch.GetTimestamp();

    /// <summary>Records the duration of a command that has just finished.</summary>
    /// <param name="command">The command.</param>
    /// <param name="context">The command's context.</param>
    /// <param name="start">The stopwatch timestamp at which the command started.</param>
    public void End(Command command, CommandContext context, long start)
    {
        Now = Stopwatch.GetTimestamp();
        var ticks = Now - start;
        var nanoseconds = (long)(ticks * NanosecondsPerTick);
        command.Statistics.Add(nanoseconds, latency.IsTrackingEnabled);
        statistics.Commands++;
        if (ticks >= latency.ThresholdTicks)
        {
            monitor.Add(command.Flags.Has(CommandFlags.Fast) ? LatencyMonitor.FastCommand : LatencyMonitor.Command, ticks, context.Now);
        }

        var isSlow = ticks >= slow.Ticks;
        if (isSlow && !command.Flags.Has(CommandFlags.SkipSlowlog))
        {
            OnSlowCommand?.Invoke(context, nanoseconds);
        }

        if (spans.ShouldSample || isSlow)
        {
            spans.Add(command, context, nanoseconds, isSlow);
        }
    }
}
