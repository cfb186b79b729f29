using System.Runtime.InteropServices;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XREADGROUP, which reads new entries or a consumer's pending entries. See https://redis.io/docs/latest/commands/xreadgroup/
/// </summary>
internal static class GroupReadCommands
{
    /// <summary>
    /// The sentinel value for the special ID <c>&gt;</c>, which requests entries that haven't been delivered to the group.
    /// </summary>
    private static readonly StreamId New = StreamId.Last;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xreadgroup", -7, CommandFlags.Write | CommandFlags.Blocking, ReadCommands.KeysAfter(searchFrom: 4), Read)
        {
            Summary = "Read new or pending entries from streams as a consumer in a consumer group", Since = "5.0.0",
            Complexity = "O(N*log(M)) for N returned entries and M pending entries",
            Difference = "When a consumer rereads its pending entries, the new delivery counts are replicated, unlike in Redis.",
            Arguments = "GROUP (group consumer) [COUNT count:integer] [BLOCK milliseconds:integer] [CLAIM min-idle-time:integer] "
                + "[NOACK] STREAMS (key... id...)",
        },
    ];

    private static void Read(CommandContext context)
    {
        context.Propagation.Replace();
        if (!ReadOptions.TryRead(context, isGroupRead: true, out var options))
        {
            return;
        }

        Span<StreamId> ids = options.KeyCount <= ReadCommands.StreamsOnStack
            ? stackalloc StreamId[ReadCommands.StreamsOnStack]
            : new StreamId[options.KeyCount];
        ids = ids[..options.KeyCount];
        if (!TryReadIds(context, options, ids, out var ready))
        {
            return;
        }

        for (var i = 0; i < options.KeyCount; i++)
        {
            // Count a second keyspace hit for each stream, as Redis does.
            var key = context[options.FirstKey + i];
            context.Database.CountRead(key, isFound: true);
            if (options.MinIdle is not null && ShouldRead(context, key))
            {
                // Redis 8 creates the consumer even if there is nothing to deliver.
                var group = StreamReplies.Of(context, context.Database.Inspect(key)).Groups.Find(context[options.GroupIndex])!;
                GroupReplies.GetOrCreateConsumer(context, key, group, context[options.GroupIndex + 1]);
            }
        }

        if (ready > 0)
        {
            ReplyAll(context, options, ids, ready);
        }
        else if (options.Deadline is { } deadline)
        {
            var queue = ClaimWait.GetQueueName(context[options.GroupIndex], options.MinIdle);
            context.Block(DataType.Stream, options.FirstKey, options.KeyCount, deadline, group: queue);
        }
        else
        {
            context.Reply.WriteNullArray();
        }
    }

    /// <summary>Replies with the entries available to the consumer from each stream.</summary>
    private static void ReplyAll(CommandContext context, ReadOptions options, ReadOnlySpan<StreamId> ids, int ready)
    {
        var reply = context.Reply;
        var start = reply.WrittenCount;
        ReadCommands.BeginStreams(reply, ready);
        var first = reply.WrittenCount;
        var written = 0;
        for (var i = 0; i < ids.Length; i++)
        {
            written += TryReply(context, options, context[options.FirstKey + i], ids[i]) ? 1 : 0;
        }

        if (written < ready && !reply.IsOverflowed)
        {
            // If a stream is listed twice, the first read may have consumed all its new entries. Rewrite the header with the actual stream
            // count.
            var streams = reply.Written[first..].ToArray();
            reply.DropLast(reply.WrittenCount - start);
            ReadCommands.BeginStreams(reply, written);
            reply.WriteRaw(streams);
        }
    }

    /// <summary>
    /// Parses the IDs, checks that the groups exist, and counts the streams that have data for the consumer. Replies with an error on
    /// failure.
    /// </summary>
    private static bool TryReadIds(CommandContext context, ReadOptions options, Span<StreamId> ids, out int ready)
    {
        ready = 0;
        for (var i = 0; i < ids.Length; i++)
        {
            var key = context[options.FirstKey + i];
            if (!ShouldRead(context, key))
            {
                continue;
            }

            if (!TryFindGroup(context, options, key, out var stream, out var group))
            {
                return false;
            }

            var index = options.FirstKey + options.KeyCount + i;
            if (context[index] is [(byte)'$'])
            {
                context.Fail(
                    "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by "u8
                    + "specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."u8);
                return false;
            }

            if (context[index] is [(byte)'>'])
            {
                ids[i] = New;
            }
            else if (!StreamIds.TryRead(context, index, out ids[i]))
            {
                return false;
            }

            ready += HasData(context, options, stream, group, ids[i]) ? 1 : 0;
        }

        return true;
    }

    /// <summary>
    /// Looks up the stream and consumer group, or replies with an error. A previously blocked client gets a specific error if its stream or
    /// group was deleted.
    /// </summary>
    private static bool TryFindGroup(
        CommandContext context, ReadOptions options, ReadOnlySpan<byte> key, out StreamValue stream, out StreamGroup group)
    {
        var name = context[options.GroupIndex];
        if (context.ReadyKey is null)
        {
            return GroupReplies.TryFind(context, key, name, out stream, out group, " in XREADGROUP with GROUP option", isRead: true);
        }

        (stream, group) = (null!, null!);
        var entry = context.Database.Find(key);
        if (entry.IsNone || entry.Type != DataType.Stream)
        {
            context.Fail("UNBLOCKED the stream key no longer exists"u8);
            return false;
        }

        stream = StreamReplies.Of(context, entry);
        if (stream.Groups.Find(name) is not { } found)
        {
            context.Fail("NOGROUP the consumer group this client was blocked on no longer exists"u8);
            return false;
        }

        group = found;
        return true;
    }

    private static bool ShouldRead(CommandContext context, ReadOnlySpan<byte> key) =>
        context.ReadyKey is not { } ready || key.SequenceEqual(ready);

    /// <summary>
    /// Returns whether the stream can be read without blocking. A request for the consumer's pending entries never blocks.
    /// </summary>
    private static bool HasData(CommandContext context, ReadOptions options, StreamValue stream, StreamGroup group, StreamId id) =>
        id != New || stream.LastPresentId() > group.LastId
        || (options.MinIdle is { } idle && stream.Claimable(group, idle, context.Now).Any());

    /// <summary>Writes one stream's entries to the reply. Returns false if the stream has nothing for the consumer.</summary>
    private static bool TryReply(CommandContext context, ReadOptions options, ReadOnlySpan<byte> key, StreamId id)
    {
        if (!ShouldRead(context, key))
        {
            return false;
        }

        var stream = StreamReplies.Of(context, context.Database.Find(key));
        var group = stream.Groups.Find(context[options.GroupIndex])!;
        if (!HasData(context, options, stream, group, id))
        {
            return false;
        }

        var consumer = GroupReplies.GetOrCreateConsumer(context, key, group, context[options.GroupIndex + 1]);
        ReadCommands.BeginStream(context.Reply, key);
        if (id == New)
        {
            ReplyNew(context, options, key, stream, group, consumer);
        }
        else
        {
            ReplyPending(context, options.Count, key, stream, group, consumer, id);
        }

        context.CountChanges(1);
        return true;
    }

    /// <summary>Replies with any entries claimed through the CLAIM option, followed by new entries.</summary>
    private static void ReplyNew(
        CommandContext context, ReadOptions options, ReadOnlySpan<byte> key, StreamValue stream, StreamGroup group, StreamConsumer consumer)
    {
        var limit = StreamReplies.ToLimit(options.Count);
        PendingEntry[] claimed = options.MinIdle is { } idle ? [.. stream.Claimable(group, idle, context.Now).Take(limit)] : [];
        var hasNext = group.LastId.TryNext(out var first) && claimed.Length < limit;
        var cursor = stream.CreateCursor(first, StreamId.Last);
        var count = hasNext && cursor.MoveNext() ? cursor.CountUpTo(limit - claimed.Length) : 0;
        var delivered = new List<StreamId>(claimed.Length + (options.IsNoAck ? 0 : count));
        context.Reply.WriteArrayHeader(claimed.Length + count);
        foreach (var entry in claimed)
        {
            var found = stream.CreateCursor(entry.Id, entry.Id);
            found.MoveNext();
            StreamReplies.WriteEntry(context.Reply, ref found, (Math.Max(0, context.Now - entry.DeliveredAt), entry.Deliveries));
            group.Deliver(entry, consumer, context.Now, entry.DeliveriesAfter(1));
            delivered.Add(entry.Id);
        }

        for (var i = 0; i < count; i++)
        {
            stream.Advance(group, cursor.Id);
            if (!options.IsNoAck)
            {
                Deliver(context, group, consumer, cursor.Id);
                delivered.Add(cursor.Id);
            }

            StreamReplies.WriteEntry(context.Reply, ref cursor, options.MinIdle is null ? null : (0, 0));
            cursor.MoveNext();
        }

        consumer.ActiveAt = delivered.Count > 0 ? context.Now : consumer.ActiveAt;
        GroupReplies.PropagateClaims(context, key, group, consumer, CollectionsMarshal.AsSpan(delivered));
        if (count > 0)
        {
            GroupReplies.PropagatePosition(context, key, group);
        }
    }

    /// <summary>
    /// Adds a newly delivered entry to the consumer's pending entries. If the group's last delivered ID was moved back, the entry may be
    /// reassigned from another consumer.
    /// </summary>
    private static void Deliver(CommandContext context, StreamGroup group, StreamConsumer consumer, StreamId id)
    {
        var entry = group.Pending.Find(id);
        if (entry.IsNone)
        {
            entry = group.AddPending(id);
        }

        group.Deliver(entry, consumer, context.Now, deliveries: 1);
    }

    /// <summary>
    /// Replies with the consumer's pending entries. For entries that were deleted from the stream, only the ID is returned.
    /// </summary>
    private static void ReplyPending(
        CommandContext context, long limit, ReadOnlySpan<byte> key, StreamValue stream, StreamGroup group, StreamConsumer consumer,
        StreamId last)
    {
        var delivered = new List<StreamId>();
        var pending = new List<PendingEntry>();
        last.TryNext(out var first);
        for (var place = consumer.Pending.From(first); !place.IsEnd && pending.Count < StreamReplies.ToLimit(limit); place.MoveNext())
        {
            pending.Add(new PendingEntry(place.Block));
        }

        context.Reply.WriteArrayHeader(pending.Count);
        foreach (var entry in pending)
        {
            var cursor = stream.CreateCursor(entry.Id, entry.Id);
            if (cursor.MoveNext())
            {
                StreamReplies.WriteEntry(context.Reply, ref cursor);
                group.Deliver(entry, consumer, context.Now, entry.DeliveriesAfter(1));
                delivered.Add(entry.Id);
            }
            else
            {
                context.Reply.WriteArrayHeader(2);
                context.Reply.WriteStreamId(entry.Id);
                context.Reply.WriteNullArray();
            }
        }

        GroupReplies.PropagateClaims(context, key, group, consumer, CollectionsMarshal.AsSpan(delivered));
    }
}
