using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements the XINFO subcommands, which describe a stream, its consumer groups, and their consumers. See
/// https://redis.io/docs/latest/commands/xinfo-stream/
/// </summary>
internal static class InfoCommands
{
    /// <summary>The default number of stream entries and pending entries that XINFO STREAM FULL returns in each list.</summary>
    private const long DefaultCount = 10;

    private static readonly string[] Help =
    [
        "XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "CONSUMERS <key> <groupname>",
        "    Show consumers of <groupname>.",
        "GROUPS <key>",
        "    Show the stream consumer groups.",
        "STREAM <key> [FULL [COUNT <count>]",
        "    Show information about the stream.",
        "HELP",
        "    Prints this help.",
    ];

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xinfo", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for stream introspection commands", Since = "5.0.0", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
            Categories = AclCategories.None,
        },
    ];

    private static IReadOnlyList<Command> Subcommands =>
    [
        new("xinfo|consumers", 4, CommandFlags.ReadOnly, KeySpecification.Second, ReplyConsumers)
        {
            Summary = "List the consumers in a consumer group", Since = "5.0.0", Complexity = "O(N) where N is the number of consumers",
            Arguments = "key groupname",
            Tips = ["nondeterministic_output"],
        },
        new("xinfo|groups", 3, CommandFlags.ReadOnly, KeySpecification.Second, ReplyGroups)
        {
            Summary = "List the consumer groups of a stream", Since = "5.0.0", Complexity = "O(N) where N is the number of consumer groups",
            Arguments = "key",
        },
        new("xinfo|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "5.0.0", Complexity = "O(1)",
        },
        new("xinfo|stream", -3, CommandFlags.ReadOnly, KeySpecification.Second, ReplyStream)
        {
            Summary = "Get information about a stream", Since = "5.0.0",
            Complexity = "O(1), or O(N) with FULL, where N is the size of the reply",
            Difference = "Streams don't use a radix tree. `radix-tree-keys` is the listpack count, and `radix-tree-nodes` is one more.",
            Arguments = "key [FULL ([COUNT count:integer])]",
        },
    ];

    private static void ReplyConsumers(CommandContext context)
    {
        if (!StreamReplies.TryFindExisting(context, context[2], out var stream))
        {
            return;
        }

        if (stream.Groups.Find(context[3]) is not { } group)
        {
            context.Fail($"NOGROUP No such consumer group '{Errors.Quote(context[3])}' for key name '{Errors.Quote(context[2])}'");
            return;
        }

        context.Reply.WriteArrayHeader(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            context.Reply.WriteMapHeader(4);
            WriteName(context, "name"u8);
            context.Reply.WriteBulkString(consumer.Name);
            Write(context, "pending"u8, consumer.Pending.Count);
            Write(context, "idle"u8, Math.Max(0, context.Now - consumer.SeenAt));
            var wasActive = consumer.ActiveAt != StreamConsumer.NeverActive;
            Write(context, "inactive"u8, !wasActive ? -1 : Math.Max(0, context.Now - consumer.ActiveAt));
        }
    }

    private static void ReplyGroups(CommandContext context)
    {
        if (!StreamReplies.TryFindExisting(context, context[2], out var stream))
        {
            return;
        }

        context.Reply.WriteArrayHeader(stream.Groups.All.Count);
        foreach (var group in stream.Groups.All)
        {
            context.Reply.WriteMapHeader(6);
            WriteName(context, "name"u8);
            context.Reply.WriteBulkString(group.Name);
            Write(context, "consumers"u8, group.Consumers.All.Count);
            Write(context, "pending"u8, group.Pending.Count);
            WritePosition(context, stream, group);
        }
    }

    private static void ReplyStream(CommandContext context)
    {
        if (!StreamReplies.TryFindExisting(context, context[2], out var stream) || !TryReadOptions(context, out var count))
        {
            return;
        }

        context.Reply.WriteMapHeader(count is null ? 16 : 15);
        Write(context, "length"u8, stream.Length);
        Write(context, "radix-tree-keys"u8, stream.Nodes.Count);
        Write(context, "radix-tree-nodes"u8, stream.Nodes.Count + 1);
        Write(context, "last-generated-id"u8, stream.LastId);
        Write(context, "max-deleted-entry-id"u8, stream.MaxDeletedId);
        Write(context, "entries-added"u8, stream.EntriesAdded);
        Write(context, "recorded-first-entry-id"u8, stream.FirstId);
        WriteProducers(context, stream.Producers);
        if (count is { } limit)
        {
            WriteName(context, "entries"u8);
            StreamReplies.ReplyEntries(context, stream.CreateCursor(), limit);
            WriteName(context, "groups"u8);
            context.Reply.WriteArrayHeader(stream.Groups.All.Count);
            foreach (var group in stream.Groups.All)
            {
                WriteFullGroup(context, stream, group, limit);
            }

            return;
        }

        Write(context, "groups"u8, stream.Groups.All.Count);
        WriteName(context, "first-entry"u8);
        StreamReplies.ReplyEntry(context.Reply, stream.CreateCursor());
        WriteName(context, "last-entry"u8);
        StreamReplies.ReplyEntry(context.Reply, stream.CreateCursor(StreamId.Zero, StreamId.Last, isReverse: true));
    }

    private static void WriteProducers(CommandContext context, StreamProducers? producers)
    {
        var limits = producers?.Limits ?? context.Settings.Producers;
        Write(context, "idmp-duration"u8, limits.Seconds);
        Write(context, "idmp-maxsize"u8, limits.Size);
        Write(context, "pids-tracked"u8, producers?.Producers.Count(one => producers.IsLive(one.Newest.Id, context.Now)) ?? 0);
        Write(context, "iids-tracked"u8, producers?.CountLive(context.Now) ?? 0);
        Write(context, "iids-added"u8, producers?.Added ?? 0);
        Write(context, "iids-duplicates"u8, producers?.Duplicates ?? 0);
    }

    private static void WriteFullGroup(CommandContext context, StreamValue stream, StreamGroup group, long limit)
    {
        context.Reply.WriteMapHeader(8);
        WriteName(context, "name"u8);
        context.Reply.WriteBulkString(group.Name);
        WritePosition(context, stream, group);
        WritePending(context, group.Pending, limit, group);
        WriteName(context, "consumers"u8);
        context.Reply.WriteArrayHeader(group.Consumers.All.Count);
        foreach (var consumer in group.Consumers.All)
        {
            context.Reply.WriteMapHeader(5);
            WriteName(context, "name"u8);
            context.Reply.WriteBulkString(consumer.Name);
            Write(context, "seen-time"u8, consumer.SeenAt);
            Write(context, "active-time"u8, consumer.ActiveAt);
            WritePending(context, consumer.Pending, limit, group: null);
        }
    }

    /// <summary>Writes a pending entries list. For a group's list, each entry also includes the name of its consumer.</summary>
    private static void WritePending(CommandContext context, PendingEntries pending, long limit, StreamGroup? group)
    {
        Write(context, "pel-count"u8, pending.Count);
        if (group is not null)
        {
            Write(context, "nacked-count"u8, group.ReleasedCount);
        }

        WriteName(context, "pending"u8);
        var left = Math.Min(pending.Count, StreamReplies.ToLimit(limit));
        context.Reply.WriteArrayHeader(left);
        for (var cursor = pending.From(StreamId.Zero); left > 0; cursor.MoveNext(), left--)
        {
            var entry = new PendingEntry(cursor.Block);
            context.Reply.WriteArrayHeader(group is null ? 3 : 4);
            context.Reply.WriteStreamId(entry.Id);
            if (group is not null)
            {
                context.Reply.WriteBulkString(group.GetOwner(entry)?.Name ?? []);
            }

            context.Reply.WriteInteger(entry.DeliveredAt);
            context.Reply.WriteInteger(entry.Deliveries);
        }
    }

    /// <summary>Writes a group's last delivered ID, entries-read counter, and lag.</summary>
    private static void WritePosition(CommandContext context, StreamValue stream, StreamGroup group)
    {
        Write(context, "last-delivered-id"u8, group.LastId);
        Write(context, "entries-read"u8, group.EntriesRead);
        Write(context, "lag"u8, stream.GetLag(group));
    }

    /// <summary>
    /// Parses <c>[FULL [COUNT count]]</c>, or replies with an error. The count is null if FULL is omitted, and 0 means no limit.
    /// </summary>
    private static bool TryReadOptions(CommandContext context, out long? count)
    {
        count = null;
        if (context.Count == 3)
        {
            return true;
        }

        if (context.Count is not (4 or 6) || !context.Is(3, "FULL"u8) || (context.Count == 6 && !context.Is(4, "COUNT"u8)))
        {
            context.FailSubcommand();
            return false;
        }

        var wanted = DefaultCount;
        if (context.Count == 6 && !context.TryReadInteger(5, out wanted))
        {
            return false;
        }

        count = wanted < 0 ? DefaultCount : wanted;
        return true;
    }

    private static void WriteName(CommandContext context, ReadOnlySpan<byte> name) => context.Reply.WriteBulkString(name);

    private static void Write(CommandContext context, ReadOnlySpan<byte> name, StreamId id)
    {
        WriteName(context, name);
        context.Reply.WriteStreamId(id);
    }

    private static void Write(CommandContext context, ReadOnlySpan<byte> name, long? number)
    {
        WriteName(context, name);
        if (number is { } known)
        {
            context.Reply.WriteInteger(known);
        }
        else
        {
            context.Reply.WriteNull();
        }
    }
}
