using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Instrumentation;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Latency;

/// <summary>Implements the LATENCY command. See https://redis.io/docs/latest/commands/latency-latest/</summary>
internal sealed class LatencyCommands(LatencyMonitor monitor, SlowThreshold slow, ServerContext server)
{
    private const CommandFlags Flags = CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    private static readonly string[] Tips = ["nondeterministic_output", "request_policy:all_nodes", "response_policy:special"];

    private static readonly string[] Help =
    [
        "LATENCY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "DOCTOR",
        "    Return a human readable latency analysis report.",
        "GRAPH <event>",
        "    Return an ASCII latency graph for the <event> class.",
        "HISTORY <event>",
        "    Return time-latency samples for the <event> class.",
        "LATEST",
        "    Return the latest latency samples for all events.",
        "RESET [<event> ...]",
        "    Reset latency data of one or more <event> classes.",
        "    (default: reset all data for all event classes)",
        "HISTOGRAM [COMMAND ...]",
        "    Return a cumulative distribution of latencies in the format of a histogram for the specified command names.",
        "    If no commands are specified then all histograms are replied.",
        "HELP",
        "    Prints this help.",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new("latency", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for latency diagnostics commands", Since = "2.8.13", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
        },
    ];

    private IReadOnlyList<Command> Subcommands =>
    [
        new("latency|doctor", 2, Flags, KeySpecification.None, ReplyReport)
        {
            Summary = "Return a human readable latency analysis report.", Since = "2.8.13", Complexity = "O(1)",
            Difference = "The wording of the report differs from Redis.",
            Tips = Tips,
        },
        new("latency|graph", 3, Flags, KeySpecification.None, ReplyGraph)
        {
            Summary = "Return a latency graph for the event.", Since = "2.8.13", Complexity = "O(1)",
            Arguments = "event",
            Tips = Tips,
        },
        new("latency|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands.", Since = "2.8.13", Complexity = "O(1)",
        },
        new("latency|histogram", -2, Flags, KeySpecification.None, ReplyHistograms)
        {
            Summary = "Return the cumulative distribution of latencies of a subset of commands or all.", Since = "7.0.0",
            Complexity = "O(N) where N is the number of commands",
            Arguments = "[command...]",
            Tips = Tips,
        },
        new("latency|history", 3, Flags, KeySpecification.None, ReplyHistory)
        {
            Summary = "Return timestamp-latency samples for the event.", Since = "2.8.13", Complexity = "O(1)",
            Arguments = "event",
            Tips = Tips,
        },
        new("latency|latest", 2, Flags, KeySpecification.None, ReplyLatest)
        {
            Summary = "Return the latest latency samples for all events.", Since = "2.8.13", Complexity = "O(1)",
            Difference = "The supported events are command, fast-command, expire-cycle, eviction-cycle, eviction-del, aof-write, "
                + "aof-fsync-always and snapshot. The snapshot event replaces the fork event of Redis.",
            Tips = Tips,
        },
        new("latency|reset", -2, Flags, KeySpecification.None, Reset)
        {
            Summary = "Reset latency data for one or more events.", Since = "2.8.13", Complexity = "O(1)",
            Arguments = "[event...]",
            Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
        },
    ];

    private static string GetText(CommandContext context, int index) => Errors.Quote(context[index]);

    private static void ReplyText(CommandContext context, string text) =>
        context.Reply.WriteVerbatimString(Encoding.UTF8.GetBytes("txt:" + text));

    private void ReplyReport(CommandContext context) => ReplyText(context, LatencyDoctor.CreateReport(monitor, slow, context.Now / 1000));

    private void ReplyGraph(CommandContext context)
    {
        var name = GetText(context, 2);
        if (monitor.Events.TryGetValue(name, out var events))
        {
            ReplyText(context, LatencyGraph.Render(name, events, context.Now / 1000));
        }
        else
        {
            context.Fail($"ERR No samples available for event '{name}'");
        }
    }

    private void ReplyHistory(CommandContext context)
    {
        IReadOnlyList<LatencySample> samples = monitor.Events.TryGetValue(GetText(context, 2), out var events) ? events.Samples : [];
        context.Reply.WriteArrayHeader(samples.Count);
        foreach (var sample in samples)
        {
            context.Reply.WriteArrayHeader(2);
            context.Reply.WriteInteger(sample.Seconds);
            context.Reply.WriteInteger(sample.Milliseconds);
        }
    }

    private void ReplyLatest(CommandContext context)
    {
        context.Reply.WriteArrayHeader(monitor.Events.Count);
        foreach (var (name, events) in monitor.Events)
        {
            context.Reply.WriteArrayHeader(4);
            context.Reply.WriteBulkString(name);
            context.Reply.WriteInteger(events.Samples[^1].Seconds);
            context.Reply.WriteInteger(events.Samples[^1].Milliseconds);
            context.Reply.WriteInteger(events.WorstMilliseconds);
        }
    }

    private void Reset(CommandContext context)
    {
        var count = context.Count == 2 ? monitor.Reset() : 0;
        for (var i = 2; i < context.Count; i++)
        {
            count += monitor.Reset(GetText(context, i));
        }

        context.Reply.WriteInteger(count);
    }

    /// <summary>
    /// Replies with the latency histograms of the named commands and their subcommands. Unknown command names are ignored.
    /// </summary>
    private void ReplyHistograms(CommandContext context)
    {
        var requested = new List<Command>();
        for (var i = 2; i < context.Count; i++)
        {
            if (server.Services.Commands.FindByFullName(context[i]) is { } command)
            {
                requested.Add(command);
            }
        }

        var measured = (context.Count == 2 ? server.Services.Commands.All : requested)
            .SelectMany(command => command.Subcommands.Prepend(command))
            .Where(command => command.Statistics.Latencies is not null)
            .ToList();
        context.Reply.WriteMapHeader(measured.Count);
        foreach (var command in measured)
        {
            context.Reply.WriteBulkString(command.Name);
            ReplyHistogram(context, command.Statistics.Latencies!);
        }
    }

    private static void ReplyHistogram(CommandContext context, LatencyHistogram histogram)
    {
        var buckets = histogram.GetPowerOfTwoBuckets().ToList();
        context.Reply.WriteMapHeader(2);
        context.Reply.WriteBulkString("calls"u8);
        context.Reply.WriteInteger(histogram.Count);
        context.Reply.WriteBulkString("histogram_usec"u8);
        context.Reply.WriteMapHeader(buckets.Count);
        foreach (var (nanoseconds, count) in buckets)
        {
            context.Reply.WriteInteger(nanoseconds / 1000);
            context.Reply.WriteInteger(count);
        }
    }
}
