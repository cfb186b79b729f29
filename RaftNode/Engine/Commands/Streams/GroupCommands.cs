using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Implements the XGROUP subcommands, which manage consumer groups. See https://redis.io/docs/latest/commands/xgroup/</summary>
internal static class GroupCommands
{
    private static readonly string[] Help =
    [
        "XGROUP <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "CREATE <key> <groupname> <id|$> [option]",
        "    Create a new consumer group. Options are:",
        "    * MKSTREAM",
        "      Create the empty stream if it does not exist.",
        "    * ENTRIESREAD entries_read",
        "      Set the group's entries_read counter (internal use).",
        "CREATECONSUMER <key> <groupname> <consumer>",
        "    Create a new consumer in the specified group.",
        "DELCONSUMER <key> <groupname> <consumer>",
        "    Remove the specified consumer.",
        "DESTROY <key> <groupname>",
        "    Remove the specified group.",
        "SETID <key> <groupname> <id|$> [ENTRIESREAD entries_read]",
        "    Set the current group ID and entries_read counter.",
        "HELP",
        "    Prints this help.",
    ];

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xgroup", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for consumer group commands", Since = "5.0.0", Complexity = "Depends on subcommand.",
            Subcommands = Subcommands,
            Categories = AclCategories.None,
        },
    ];

    private static ReadOnlySpan<byte> NeedsKey =>
        "ERR The XGROUP subcommand requires the key to exist. "u8
        + "Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically."u8;

    private static IReadOnlyList<Command> Subcommands =>
    [
        new("xgroup|create", -5, CommandFlags.Write | CommandFlags.DenyOutOfMemory,
            KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Insert), Create)
        {
            Summary = "Create a consumer group", Since = "5.0.0", Complexity = "O(1)",
            Arguments = "key groupname (id | $) [MKSTREAM] [ENTRIESREAD entries_read:integer]",
        },
        new("xgroup|createconsumer", 5, CommandFlags.Write | CommandFlags.DenyOutOfMemory,
            KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Insert), CreateConsumer)
        {
            Summary = "Create a consumer in a consumer group", Since = "6.2.0", Complexity = "O(1)",
            Arguments = "key groupname consumername",
        },
        new("xgroup|delconsumer", 5, CommandFlags.Write, KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Delete), DeleteConsumer)
        {
            Summary = "Delete a consumer and its pending entries from a consumer group", Since = "5.0.0",
            Complexity = "O(N*log(M)) where the consumer has N of the group's M pending entries",
            Arguments = "key groupname consumername",
        },
        new("xgroup|destroy", 4, CommandFlags.Write, KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Destroy)
        {
            Summary = "Destroy a consumer group", Since = "5.0.0", Complexity = "O(1)",
            Arguments = "key groupname",
        },
        new("xgroup|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "5.0.0", Complexity = "O(1)",
        },
        new("xgroup|setid", -5, CommandFlags.Write, KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Update), SetId)
        {
            Summary = "Set the last delivered ID of a consumer group", Since = "5.0.0", Complexity = "O(1)",
            Arguments = "key groupname (id | $) [ENTRIESREAD entries_read:integer]",
        },
    ];

    private static void Create(CommandContext context)
    {
        if (!TryReadOptions(context, mayCreate: true, out var creates, out var read)
            || !StreamReplies.TryFind(context, context[2], out var stream))
        {
            return;
        }

        if (stream is null && !creates)
        {
            context.Fail(NeedsKey);
            return;
        }

        if (!TryReadLastId(context, stream, isStrict: true, out var last))
        {
            return;
        }

        if (stream is null)
        {
            stream = StreamReplies.Create(context, context[2]);
            context.SignalKeyReady(context[2]);
        }

        if (!stream.Groups.TryAdd(new StreamGroup(context[3].ToArray(), last, read)))
        {
            context.Fail("BUSYGROUP Consumer Group name already exists"u8);
            return;
        }

        Changed(context, "xgroup-create"u8);
        if (context[4] is [(byte)'$'])
        {
            Propagate(context, last, creates, read);
        }

        context.Reply.WriteOk();
    }

    /// <summary>
    /// Propagates XGROUP CREATE with <c>$</c> replaced by the actual ID, so that the result doesn't depend on when the command is replayed.
    /// </summary>
    private static void Propagate(CommandContext context, StreamId last, bool creates, long? read)
    {
        var request = context.Propagation.Add(creates ? 8 : 7);
        request.WriteBulkString("XGROUP"u8);
        request.WriteBulkString("CREATE"u8);
        request.WriteBulkString(context[2]);
        request.WriteBulkString(context[3]);
        request.WriteStreamId(last);
        if (creates)
        {
            request.WriteBulkString("MKSTREAM"u8);
        }

        request.WriteBulkString("ENTRIESREAD"u8);
        request.WriteBulkInteger(read ?? StreamGroup.UnknownCount);
    }

    private static void SetId(CommandContext context)
    {
        if (!TryReadOptions(context, mayCreate: false, out _, out var read) || !TryFind(context, out var stream, out var group)
            || !TryReadLastId(context, stream, isStrict: false, out var last))
        {
            return;
        }

        group.LastId = last;
        group.EntriesRead = read;
        Changed(context, "xgroup-setid"u8);
        context.Reply.WriteOk();
    }

    private static void Destroy(CommandContext context)
    {
        if (!StreamReplies.TryFind(context, context[2], out var stream))
        {
            return;
        }

        if (stream is null)
        {
            context.Fail(NeedsKey);
            return;
        }

        if (stream.Groups.Find(context[3]) is not { } group)
        {
            context.Reply.WriteInteger(0);
            return;
        }

        stream.Groups.Remove(group);
        if (group.Watcher?.TryRetainGroup() != true)
        {
            context.State.Observer.Discarded(group);
        }

        Changed(context, "xgroup-destroy"u8);

        // Wake the clients that are blocked on the destroyed group.
        context.SignalKeyReady(context[2]);
        context.Reply.WriteInteger(1);
    }

    private static void CreateConsumer(CommandContext context)
    {
        if (!TryFind(context, out _, out var group))
        {
            return;
        }

        var isNew = group.TryAddConsumer(context[4], context.Now) is not null;
        if (isNew)
        {
            Changed(context, "xgroup-createconsumer"u8);
        }

        context.Reply.WriteInteger(isNew ? 1 : 0);
    }

    private static void DeleteConsumer(CommandContext context)
    {
        if (!TryFind(context, out _, out var group))
        {
            return;
        }

        var pending = 0;
        if (group.Consumers.Find(context[4]) is { } consumer)
        {
            pending = consumer.Pending.Count;
            group.Remove(consumer);
            Changed(context, "xgroup-delconsumer"u8);
        }

        context.Reply.WriteInteger(pending);
    }

    /// <summary>
    /// Records a change to a consumer group and raises its keyspace event. The stream's entries are unchanged, so this doesn't invalidate a
    /// WATCH.
    /// </summary>
    private static void Changed(CommandContext context, ReadOnlySpan<byte> name)
    {
        context.CountChanges(1);
        context.Notify(KeyEvents.Stream, name, context[2]);
    }

    private static bool TryReadLastId(CommandContext context, StreamValue? stream, bool isStrict, out StreamId last)
    {
        if (context[4] is [(byte)'$'])
        {
            last = stream?.LastId ?? StreamId.Zero;
            return true;
        }

        if (!isStrict && StreamIds.TryParseBound(context[4], 0, out last))
        {
            return true;
        }

        return StreamIds.TryRead(context, 4, out last);
    }

    private static bool TryFind(CommandContext context, out StreamValue stream, out StreamGroup group)
    {
        (stream, group) = (null!, null!);
        if (!StreamReplies.TryFind(context, context[2], out var found))
        {
            return false;
        }

        if (found is null)
        {
            context.Fail(NeedsKey);
            return false;
        }

        if (found.Groups.Find(context[3]) is not { } named)
        {
            context.Fail($"NOGROUP No such consumer group '{Errors.Quote(context[3])}' for key name '{Errors.Quote(context[2])}'");
            return false;
        }

        (stream, group) = (found, named);
        return true;
    }

    private static bool TryReadOptions(CommandContext context, bool mayCreate, out bool creates, out long? read)
    {
        creates = false;
        read = null;
        for (var i = 5; i < context.Count; i++)
        {
            if (mayCreate && context.Is(i, "MKSTREAM"u8))
            {
                creates = true;
            }
            else if (i + 1 < context.Count && context.Is(i, "ENTRIESREAD"u8))
            {
                if (!context.TryReadInteger(++i, out var number))
                {
                    return false;
                }

                if (number < StreamGroup.UnknownCount)
                {
                    context.Fail("ERR value for ENTRIESREAD must be positive or -1"u8);
                    return false;
                }

                read = number == StreamGroup.UnknownCount ? null : number;
            }
            else
            {
                context.FailSubcommand();
                return false;
            }
        }

        return true;
    }
}
