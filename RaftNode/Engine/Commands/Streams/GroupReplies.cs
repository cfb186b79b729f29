using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Helpers for consumer group commands that look up groups and consumers and propagate changes to pending entries.</summary>
internal static class GroupReplies
{
    /// <summary>Looks up a stream and one of its consumer groups, or replies with an error.</summary>
    /// <param name="context">The command context.</param>
    /// <param name="key">The key of the stream.</param>
    /// <param name="name">The name of the group.</param>
    /// <param name="stream">The stream that was found.</param>
    /// <param name="group">The group that was found.</param>
    /// <param name="errorSuffix">Text to append to the NOGROUP error.</param>
    /// <param name="isRead">True to count the lookup as a keyspace hit or miss even in a write command.</param>
    public static bool TryFind(
        CommandContext context, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, out StreamValue stream, out StreamGroup group,
        string errorSuffix = "", bool isRead = false)
    {
        (stream, group) = (null!, null!);
        if (!StreamReplies.TryFind(context, key, out var found, isRead))
        {
            return false;
        }

        if (found?.Groups.Find(name) is not { } named)
        {
            context.Fail($"NOGROUP No such key '{Errors.Quote(key)}' or consumer group '{Errors.Quote(name)}'{errorSuffix}");
            return false;
        }

        (stream, group) = (found, named);
        return true;
    }

    /// <summary>Gets or creates the consumer with the given name, and updates its last-seen time.</summary>
    public static StreamConsumer GetOrCreateConsumer(
        CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, ReadOnlySpan<byte> name)
    {
        if (group.Consumers.Find(name) is { } consumer)
        {
            consumer.SeenAt = context.Now;
            return consumer;
        }

        context.CountChanges(1);
        context.Notify(KeyEvents.Stream, "xgroup-createconsumer"u8, key);
        var request = context.Propagation.Add(5);
        request.WriteBulkString("XGROUP"u8);
        request.WriteBulkString("CREATECONSUMER"u8);
        request.WriteBulkString(key);
        request.WriteBulkString(group.Name);
        request.WriteBulkString(name);
        return group.TryAddConsumer(name, context.Now)!;
    }

    /// <summary>Propagates a group's last delivered ID and entries-read counter as an XGROUP SETID.</summary>
    public static void PropagatePosition(CommandContext context, ReadOnlySpan<byte> key, StreamGroup group)
    {
        var request = context.Propagation.Add(7);
        request.WriteBulkString("XGROUP"u8);
        request.WriteBulkString("SETID"u8);
        request.WriteBulkString(key);
        request.WriteBulkString(group.Name);
        request.WriteStreamId(group.LastId);
        request.WriteBulkString("ENTRIESREAD"u8);

        // Clamp the counter to a minimum of -1. XGROUP SETID rejects lower values, and a node stops if it fails to apply a log entry.
        request.WriteBulkInteger(Math.Max(group.EntriesRead ?? StreamGroup.UnknownCount, StreamGroup.UnknownCount));
    }

    /// <summary>
    /// Propagates the owner, delivery time, and delivery count of pending entries as XCLAIM commands. Consecutive entries with the same
    /// time and count share one command.
    /// </summary>
    public static void PropagateClaims(
        CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, StreamConsumer consumer, ReadOnlySpan<StreamId> ids)
    {
        while (!ids.IsEmpty)
        {
            var first = group.Pending.Find(ids[0]);
            var count = 1;
            while (count < ids.Length
                && group.Pending.Find(ids[count]) is var next
                && next.Deliveries == first.Deliveries
                && next.DeliveredAt == first.DeliveredAt)
            {
                count++;
            }

            PropagateClaim(context, key, group, consumer, ids[..count], first);
            ids = ids[count..];
        }
    }

    /// <summary>Propagates the removal of pending entries as an XACK.</summary>
    public static void PropagateRemoval(CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, ReadOnlySpan<StreamId> ids)
    {
        if (!ids.IsEmpty)
        {
            var request = context.Propagation.Add(3 + ids.Length);
            request.WriteBulkString("XACK"u8);
            request.WriteBulkString(key);
            request.WriteBulkString(group.Name);
            Write(request, ids);
        }
    }

    private static void PropagateClaim(
        CommandContext context, ReadOnlySpan<byte> key, StreamGroup group, StreamConsumer consumer, ReadOnlySpan<StreamId> ids,
        PendingEntry entry)
    {
        var request = context.Propagation.Add(11 + ids.Length);
        request.WriteBulkString("XCLAIM"u8);
        request.WriteBulkString(key);
        request.WriteBulkString(group.Name);
        request.WriteBulkString(consumer.Name);
        request.WriteBulkString("0"u8);
        Write(request, ids);
        request.WriteBulkString("TIME"u8);
        request.WriteBulkInteger(entry.DeliveredAt);
        request.WriteBulkString("RETRYCOUNT"u8);
        request.WriteBulkInteger(entry.Deliveries);
        request.WriteBulkString("FORCE"u8);
        request.WriteBulkString("JUSTID"u8);
    }

    private static void Write(EffectWriter request, ReadOnlySpan<StreamId> ids)
    {
        foreach (var id in ids)
        {
            request.WriteStreamId(id);
        }
    }
}
