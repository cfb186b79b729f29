using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Memory;

namespace RaftNode.Server.Features.Memory;

/// <summary>Implements the MEMORY command. See https://redis.io/docs/latest/commands/memory-usage/</summary>
internal sealed class MemoryCommands(ServerContext server)
{
    /// <summary>The default number of elements that MEMORY USAGE samples to estimate the size of a large value.</summary>
    private const long DefaultSamples = 5;

    private static readonly string[] Help =
    [
        "MEMORY <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "DOCTOR",
        "    Return memory problems reports.",
        "MALLOC-STATS",
        "    Return internal statistics report from the memory allocator.",
        "PURGE",
        "    Attempt to purge dirty pages for reclamation by the allocator.",
        "STATS",
        "    Return information about the memory usage of the server.",
        "USAGE <key> [SAMPLES <count>]",
        "    Return memory in bytes used by <key> and its value. Nested values are",
        "    sampled up to <count> times (default: 5, 0 means sample all).",
        "HELP",
        "    Prints this help.",
    ];

    public IEnumerable<Command> Definitions =>
    [
        new("memory", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for memory diagnostics commands", Since = "4.0.0", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
        },
    ];

    private IReadOnlyList<Command> Subcommands =>
    [
        new("memory|doctor", 2, CommandFlags.None, KeySpecification.None,
            context => ReplyText(context, MemoryDoctor.CreateReport(MemoryReport.Create(server))))
        {
            Summary = "Outputs memory problems report", Since = "4.0.0", Complexity = "O(N) where N is the number of clients",
            Difference = "The wording of the report differs from Redis.",
            Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
        },
        new("memory|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "4.0.0", Complexity = "O(1)",
        },
        new("memory|malloc-stats", 2, CommandFlags.None, KeySpecification.None, context => ReplyText(context, CreateAllocatorReport()))
        {
            Summary = "Show allocator internal stats", Since = "4.0.0", Complexity = "O(1)",
            Difference = "Reports native memory usage and .NET garbage collector statistics.",
            Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
        },
        new("memory|purge", 2, CommandFlags.None, KeySpecification.None, Purge)
        {
            Summary = "Ask the allocator to release memory", Since = "4.0.0",
            Complexity = "Depends on how much memory is allocated, could be slow",
            Tips = ["request_policy:all_shards", "response_policy:all_succeeded"],
        },
        new("memory|stats", 2, CommandFlags.None, KeySpecification.None, ReplyStatistics)
        {
            Summary = "Show memory usage details", Since = "4.0.0", Complexity = "O(N) where N is the number of clients",
            Tips = ["nondeterministic_output", "request_policy:all_shards", "response_policy:special"],
        },
        new("memory|usage", -3, CommandFlags.ReadOnly, KeySpecification.Second.WithUse(KeyUse.ReadOnly), ReplyUsage)
        {
            Summary = "Estimate the memory usage of a key", Since = "4.0.0", Complexity = "O(N) where N is the number of samples",
            Difference = "The result reflects this server's memory layout, so it can differ from Redis.",
            Arguments = "key [SAMPLES count:integer]",
        },
    ];

    private static void ReplyUsage(CommandContext context)
    {
        var samples = DefaultSamples;
        for (var i = 3; i < context.Count; i += 2)
        {
            if (!context.Is(i, "SAMPLES"u8) || i + 1 == context.Count)
            {
                context.Fail(Errors.Syntax);
                return;
            }

            if (!context.TryReadInteger(i + 1, out samples))
            {
                return;
            }

            if (samples < 0)
            {
                context.Fail(Errors.Syntax);
                return;
            }
        }

        var entry = context.Database.Inspect(context[2]);
        if (entry.IsNone)
        {
            context.Reply.WriteNull();
        }
        else
        {
            context.Reply.WriteInteger(context.Database.GetMemoryUsage(entry, samples == 0 ? long.MaxValue : samples));
        }
    }

    private static void ReplyText(CommandContext context, string text) =>
        context.Reply.WriteVerbatimString(Encoding.UTF8.GetBytes("txt:" + text));

    private void Purge(CommandContext context)
    {
        server.Memory.Purge();
        context.Reply.WriteOk();
    }

    private string CreateAllocatorReport()
    {
        var managed = GC.GetGCMemoryInfo(GCKind.Any);
        var (heap, gaps, committed) = (managed.HeapSizeBytes, managed.FragmentedBytes, managed.TotalCommittedBytes);
        var collections = string.Join(", ", GC.CollectionCount(0), GC.CollectionCount(1), GC.CollectionCount(2));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"""
            native memory (dataset): {UsedMemory.DataBytes} bytes
            managed memory after the last collection: {server.Memory.ManagedBytes} bytes
            GC heap: {heap} bytes, {gaps} fragmented, {committed} committed
            GC collections (generation 0, 1, 2): {collections}, total pause time {GC.GetTotalPauseDuration().TotalMilliseconds:F1} ms

            """);
    }

    /// <summary>
    /// Implements MEMORY STATS, with the same field names and order as Redis. The C allocator provides no statistics, so the allocator
    /// fields report process-level values instead.
    /// </summary>
    private void ReplyStatistics(CommandContext context)
    {
        var report = MemoryReport.Create(server);
        (string Name, object Value)[] first =
        [
            ("peak.allocated", report.PeakBytes),
            ("total.allocated", report.UsedBytes),
            ("startup.allocated", report.StartupBytes),
            ("replication.backlog", server.Memory.BacklogBytes),
            ("clients.slaves", server.Memory.ReplicaBytes),
            ("clients.normal", report.ClientBytes),
            ("cluster.links", 0L),
            ("aof.buffer", report.LogBytes),
            ("lua.caches", 0L),
            ("functions.caches", 0L),
        ];
        (string Name, object Value)[] last =
        [
            ("overhead.total", report.OverheadBytes),
            ("keys.count", report.Keys),
            ("keys.bytes-per-key", report.BytesPerKey),
            ("dataset.bytes", report.DatasetBytes),
            ("dataset.percentage", report.DatasetPercentage),
            ("peak.percentage", report.PeakPercentage),
            ("allocator.allocated", report.UsedBytes),
            ("allocator.active", report.ResidentBytes),
            ("allocator.resident", report.ResidentBytes),
            ("allocator-fragmentation.ratio", report.FragmentationRatio),
            ("allocator-fragmentation.bytes", report.FragmentationBytes),
            ("allocator-rss.ratio", 1.0),
            ("allocator-rss.bytes", 0L),
            ("rss-overhead.ratio", 1.0),
            ("rss-overhead.bytes", 0L),
            ("fragmentation", report.FragmentationRatio),
            ("fragmentation.bytes", report.FragmentationBytes),
        ];
        context.Reply.WriteMapHeader(first.Length + report.Databases.Count + last.Length);
        WriteFields(context, first);
        foreach (var (number, keysBytes, expiringBytes) in report.Databases)
        {
            context.Reply.WriteBulkString($"db.{number}");
            context.Reply.WriteMapHeader(3);
            WriteFields(
                context,
                [
                    ("overhead.hashtable.main", keysBytes), ("overhead.hashtable.expires", expiringBytes),
                    ("overhead.hashtable.slot-to-keys", 0L),
                ]);
        }

        WriteFields(context, last);
    }

    private static void WriteFields(CommandContext context, IEnumerable<(string Name, object Value)> fields)
    {
        foreach (var (name, value) in fields)
        {
            context.Reply.WriteBulkString(name);
            if (value is double number)
            {
                context.Reply.WriteDouble(number);
            }
            else
            {
                context.Reply.WriteInteger((long)value);
            }
        }
    }
}
