using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements the commands that add, read, and delete stream entries. See https://redis.io/docs/latest/commands/?group=stream
/// </summary>
internal static class StreamCommands
{
    private const string TrimArguments = "(MAXLEN | MINID) [= | ~] threshold [LIMIT count:integer]";

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xadd", -5, CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update), Add)
        {
            Summary = "Append an entry to a stream", Since = "5.0.0", Complexity = "O(1), plus O(N) when trimming N entries",
            Arguments = $"key [NOMKSTREAM] {ReferencePolicies.Syntax} [IDMPAUTO pid | IDMP (pid iid)] [{TrimArguments}] "
                + "(* | id) (field value)...",
            Tips = ["nondeterministic_output"],
        },
        new("xdel", -3, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Delete)
        {
            Summary = "Remove entries from a stream", Since = "5.0.0", Complexity = "O(N) where N is the number of specified IDs",
            Arguments = "key id...",
        },
        new("xlen", 2, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadOnly), Count)
        {
            Summary = "Get the number of entries in a stream", Since = "5.0.0", Complexity = "O(1)",
            Arguments = "key",
        },
        new("xrange", -4, CommandFlags.ReadOnly, KeySpecification.One, context => ReplyRange(context, isReverse: false))
        {
            Summary = "Get the stream entries in a range of IDs", Since = "5.0.0",
            Complexity = "O(N) where N is the number of entries returned",
            Arguments = "key start end [COUNT count:integer]",
        },
        new("xrevrange", -4, CommandFlags.ReadOnly, KeySpecification.One, context => ReplyRange(context, isReverse: true))
        {
            Summary = "Get the stream entries in a range of IDs, in reverse order", Since = "5.0.0",
            Complexity = "O(N) where N is the number of entries returned",
            Arguments = "key end start [COUNT count:integer]",
        },
        new("xsetid", -3, CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update), SetId)
        {
            Summary = "An internal command that sets a stream's last ID and related metadata", Since = "5.0.0", Complexity = "O(1)",
            Arguments = "key last-id [ENTRIESADDED entries_added:integer] [MAXDELETEDID max_deleted_entry_id]",
        },
        new("xtrim", -4, CommandFlags.Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Trim)
        {
            Summary = "Trim a stream by removing its oldest entries", Since = "5.0.0",
            Complexity = "O(N) where N is the number of entries removed",
            Arguments = $"key ({TrimArguments} {ReferencePolicies.Syntax})",
            Tips = ["nondeterministic_output"],
        },
    ];

    private static void Add(CommandContext context)
    {
        if (!TrimOptions.TryRead(context, isAdd: true, out var options))
        {
            return;
        }

        var firstField = options.IdIndex + 1;
        if (context.Count - firstField < 2 || (context.Count - firstField) % 2 != 0)
        {
            context.Fail(Errors.WrongArity(context.Command.Name));
            return;
        }

        if (options.HasSequence && options.Id == StreamId.Zero)
        {
            context.Fail("ERR The ID specified in XADD must be greater than 0-0"u8);
            return;
        }

        if (!StreamReplies.TryFind(context, context[1], out var stream))
        {
            return;
        }

        if (stream is null && !options.MayCreate)
        {
            context.Reply.WriteNull();
            return;
        }

        var message = options.ProducerIndex == 0 ? default
            : options.ComputesMessageId ? Idempotency.ComputeId(new RequestFields(context.Request, firstField))
            : context[options.ProducerIndex + 1];
        if ((message.IsEmpty || !TryReplyDuplicate(context, stream, options, message))
            && TryChooseId(context, options, stream?.LastId ?? StreamId.Zero, out var id))
        {
            Append(context, stream, id, options, message);
        }
    }

    /// <summary>Replies with the original entry's ID if the producer has already sent this message.</summary>
    private static bool TryReplyDuplicate(CommandContext context, StreamValue? stream, TrimOptions options, ReadOnlySpan<byte> message)
    {
        var known = stream?.Producers?.Find(context[options.ProducerIndex], message);

        // Redis also logs duplicate XADD commands. During replay, a command is a duplicate unless it has an explicit ID greater than the
        // stream's last ID.
        var isDuplicate = context.State.IsReplaying
            ? options.Id is null || options.Id <= stream?.LastId
            : known is { } id && stream!.Producers!.IsLive(id, context.Now);
        if (!isDuplicate)
        {
            return false;
        }

        if (stream?.Producers is { } producers)
        {
            Idempotency.CountDuplicate(context, producers);
        }

        context.Reply.WriteStreamId(known ?? StreamId.Zero);
        return true;
    }

    /// <summary>
    /// Validates or generates the ID of a new entry. Replies with an error if the ID wouldn't be greater than the stream's last ID.
    /// </summary>
    private static bool TryChooseId(CommandContext context, TrimOptions options, StreamId last, out StreamId id)
    {
        if (last == StreamId.Last)
        {
            id = default;
            context.Fail("ERR The stream has exhausted the last possible ID, unable to add more items"u8);
            return false;
        }

        if (options.Id is not { } given)
        {
            var now = new StreamId((ulong)context.Now, 0);
            if (now.Milliseconds > last.Milliseconds)
            {
                id = now;
            }
            else
            {
                last.TryNext(out id);
            }

            return true;
        }

        // For an ID of the form "ms-*" with the same timestamp as the last ID, use the next sequence number. If the sequence numbers are
        // exhausted, the check below fails.
        id = options.HasSequence || given.Milliseconds != last.Milliseconds || last.Sequence == ulong.MaxValue
            ? given
            : last with { Sequence = last.Sequence + 1 };
        if (id > last)
        {
            return true;
        }

        context.Fail("ERR The ID specified in XADD is equal or smaller than the target stream top item"u8);
        return false;
    }

    private static void Append(CommandContext context, StreamValue? found, StreamId id, TrimOptions options, ReadOnlySpan<byte> message)
    {
        var fields = new RequestFields(context.Request, options.IdIndex + 1);
        var stream = found ?? new StreamValue();
        if (!stream.TryAdd(id, fields, context.Settings))
        {
            context.Fail("ERR Elements are too large to be stored"u8);
            return;
        }

        if (found is null)
        {
            context.Database.SetObject(context.Database.Locate(context[1]), context[1], DataType.Stream, DataEncoding.Stream, stream);
        }

        context.Reply.WriteStreamId(id);
        context.Changed(context[1], KeyEvents.Stream, "xadd"u8);

        // Expire idempotent IDs by the entry's timestamp so that followers and the leader stay consistent. Cap the timestamp at the current
        // time in case an explicit ID is in the future.
        stream.Producers?.Expire((long)Math.Min(id.Milliseconds, (ulong)context.Now));
        if (options.IsExtended)
        {
            Propagate(context, stream, id, options.IdIndex + 1, trim: null);
        }

        if (!message.IsEmpty)
        {
            Idempotency.Record(context, stream, context[options.ProducerIndex], message, id);
        }

        if (Trim(context, stream, options) > 0)
        {
            context.Notify(KeyEvents.Stream, "xtrim"u8, context[1]);
        }

        if (!options.IsExtended && (options.Id is null || !options.HasSequence || options.Trim is { IsApproximate: true }))
        {
            Propagate(context, stream, id, options.IdIndex + 1, options.Trim);
        }
    }

    /// <summary>
    /// Trims the stream and returns the number of entries removed. If the request uses options newer than Redis 7.0, the trim is propagated
    /// as a separate command.
    /// </summary>
    private static long Trim(CommandContext context, StreamValue? stream, TrimOptions options) =>
        stream is null || options.Trim is not { } trim ? 0
        : options.IsExtended ? Trimming.Trim(context, stream, trim, options.Policy ?? ReferencePolicy.Keep)
        : stream.Trim(trim);

    /// <summary>Propagates XADD with the actual entry ID and an exact trim threshold.</summary>
    private static void Propagate(CommandContext context, StreamValue stream, StreamId id, int firstField, StreamTrim? trim)
    {
        var request = context.Propagation.Add(3 + (trim is null ? 0 : 3) + context.Count - firstField);
        request.WriteBulkString("XADD"u8);
        request.WriteBulkString(context[1]);
        WriteTrim(request, stream, trim);
        request.WriteStreamId(id);
        for (var i = firstField; i < context.Count; i++)
        {
            request.WriteBulkString(context[i]);
        }
    }

    /// <summary>Writes exact trim arguments that reproduce the result of a completed trim, which may have been approximate.</summary>
    private static void WriteTrim(EffectWriter request, StreamValue stream, StreamTrim? done)
    {
        if (done is not { } trim)
        {
            return;
        }

        request.WriteBulkString(trim.MaxLength is null ? "MINID"u8 : "MAXLEN"u8);
        request.WriteBulkString("="u8);
        if (trim.MaxLength is { } length)
        {
            request.WriteBulkInteger(trim.IsApproximate ? stream.Length : length);
        }
        else
        {
            request.WriteStreamId(trim.IsApproximate ? stream.GetFirstNodeId() : trim.FirstId);
        }
    }

    private static void Trim(CommandContext context)
    {
        if (!TrimOptions.TryRead(context, isAdd: false, out var options) || !StreamReplies.TryFind(context, context[1], out var stream))
        {
            return;
        }

        var removed = Trim(context, stream, options);
        if (removed > 0)
        {
            context.Changed(context[1], KeyEvents.Stream, "xtrim"u8, removed);
            if (options is { IsExtended: false, Trim.IsApproximate: true })
            {
                var request = context.Propagation.Add(5);
                request.WriteBulkString("XTRIM"u8);
                request.WriteBulkString(context[1]);
                WriteTrim(request, stream!, options.Trim);
            }
        }

        context.Reply.WriteInteger(removed);
    }

    private static void Count(CommandContext context)
    {
        if (StreamReplies.TryFind(context, context[1], out var stream))
        {
            context.Reply.WriteInteger(stream?.Length ?? 0);
        }
    }

    private static void ReplyRange(CommandContext context, bool isReverse)
    {
        var last = StreamId.Last;
        if (!StreamIds.TryReadFirst(context, isReverse ? 3 : 2, out var first)
            || !StreamIds.TryReadLast(context, isReverse ? 2 : 3, out last)
            || !TryReadCount(context, out var count) || !StreamReplies.TryFind(context, context[1], out var stream))
        {
            return;
        }

        if (stream is null)
        {
            context.Reply.WriteArrayHeader(0);
        }
        else if (count == 0)
        {
            context.Reply.WriteNullArray();
        }
        else
        {
            StreamReplies.ReplyEntries(context, stream.CreateCursor(first, last, isReverse), count ?? 0);
        }
    }

    /// <summary>Parses <c>[COUNT count]</c>, or replies with an error. A negative count is treated as 0.</summary>
    private static bool TryReadCount(CommandContext context, out long? count)
    {
        count = null;
        for (var i = 4; i < context.Count; i += 2)
        {
            if (!context.Is(i, "COUNT"u8) || i + 1 == context.Count)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            if (!context.TryReadInteger(i + 1, out var read))
            {
                return false;
            }

            count = Math.Max(0, read);
        }

        return true;
    }

    private static void Delete(CommandContext context)
    {
        if (!StreamReplies.TryFind(context, context[1], out var stream))
        {
            return;
        }

        // Validate all IDs before deleting any entries.
        for (var i = 2; i < context.Count && stream is not null; i++)
        {
            if (!StreamIds.TryRead(context, i, out _))
            {
                return;
            }
        }

        var removed = 0;
        for (var i = 2; i < context.Count && stream is not null; i++)
        {
            removed += stream.Delete(StreamIds.ParseValidated(context[i])) ? 1 : 0;
        }

        if (removed > 0)
        {
            context.Changed(context[1], KeyEvents.Stream, "xdel"u8, removed);
        }

        context.Reply.WriteInteger(removed);
    }

    private static void SetId(CommandContext context)
    {
        if (!StreamIds.TryRead(context, 2, out var last) || !TryReadSetIdOptions(context, last, out var added, out var deleted)
            || !StreamReplies.TryFindExisting(context, context[1], out var stream))
        {
            return;
        }

        if (stream.Length > 0 && last < stream.LastPresentId())
        {
            context.Fail("ERR The ID specified in XSETID is smaller than the target stream top item"u8);
            return;
        }

        if (added < stream.Length)
        {
            context.Fail("ERR The entries_added specified in XSETID is smaller than the target stream length"u8);
            return;
        }

        stream.LastId = last;
        stream.EntriesAdded = added ?? stream.EntriesAdded;
        stream.MaxDeletedId = deleted != StreamId.Zero ? deleted : stream.MaxDeletedId;
        context.CountChanges(1);
        context.Notify(KeyEvents.Stream, "xsetid"u8, context[1]);
        context.Reply.WriteOk();
    }

    private static bool TryReadSetIdOptions(CommandContext context, StreamId last, out long? added, out StreamId deleted)
    {
        added = null;
        deleted = StreamId.Zero;
        for (var i = 3; i < context.Count; i += 2)
        {
            var hasMore = i + 1 < context.Count;
            if (hasMore && context.Is(i, "ENTRIESADDED"u8))
            {
                if (!context.TryReadInteger(i + 1, out var read))
                {
                    return false;
                }

                if (read < 0)
                {
                    context.Fail("ERR entries_added must be positive"u8);
                    return false;
                }

                added = read;
            }
            else if (hasMore && context.Is(i, "MAXDELETEDID"u8))
            {
                if (!StreamIds.TryRead(context, i + 1, out deleted))
                {
                    return false;
                }

                if (last < deleted)
                {
                    context.Fail("ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id"u8);
                    return false;
                }
            }
            else
            {
                context.Fail(Errors.Syntax);
                return false;
            }
        }

        return true;
    }
}
