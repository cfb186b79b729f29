using System.Runtime.InteropServices;
using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XCLAIM and XAUTOCLAIM, which transfer ownership of pending entries to a consumer. See
/// https://redis.io/docs/latest/commands/xclaim/
/// </summary>
internal static class ClaimCommands
{
    /// <summary>The default value of the COUNT option of XAUTOCLAIM.</summary>
    private const long DefaultCount = 100;

    /// <summary>The multiplier applied to COUNT to limit how many pending entries XAUTOCLAIM scans.</summary>
    private const int ScanFactor = 10;

    /// <summary>The maximum value of the COUNT option. Redis derives this limit from the size of a stream ID.</summary>
    private const long MaxCount = long.MaxValue / StreamId.ByteCount;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new(
            "xautoclaim",
            -6,
            CommandFlags.Write | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete),
            ClaimIdle)
        {
            Summary = "Transfer ownership of idle pending entries to a consumer", Since = "6.2.0",
            Complexity = "O(1) if COUNT is small",
            Arguments = "key group consumer min-idle-time start [COUNT count:integer] [JUSTID]",
            Tips = ["nondeterministic_output"],
        },
        new("xclaim", -6, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update), Claim)
        {
            Summary = "Transfer ownership of the specified pending entries to a consumer", Since = "5.0.0",
            Complexity = "O(log(N)) where N is the number of pending entries",
            Arguments = "key group consumer min-idle-time id... [IDLE ms:integer] [TIME unix-time-milliseconds:time] "
                + "[RETRYCOUNT count:integer] [FORCE] [JUSTID] [LASTID id]",
            Tips = ["nondeterministic_output"],
        },
    ];

    private static void Claim(CommandContext context)
    {
        context.Propagation.Replace();
        if (!GroupReplies.TryFind(context, context[1], context[2], out var stream, out var group, isRead: true)
            || !ClaimOptions.TryRead(context, out var options))
        {
            return;
        }

        if (options.LastId > group.LastId)
        {
            group.LastId = options.LastId;
            context.CountChanges(1);
            GroupReplies.PropagatePosition(context, context[1], group);
        }

        var (claimed, deleted) = (new List<StreamId>(options.IdCount), new List<StreamId>());
        for (var i = 0; i < options.IdCount; i++)
        {
            var id = StreamIds.ParseValidated(context[ClaimOptions.FirstId + i]);
            var entry = group.Pending.Find(id);
            if (!stream.Contains(id))
            {
                if (!entry.IsNone)
                {
                    group.Remove(entry);
                    deleted.Add(id);
                }
            }
            else if (entry.IsNone ? options.IsForced : entry.IsIdle(options.MinIdle, context.Now))
            {
                entry = entry.IsNone ? group.AddPending(id) : entry;
                var deliveries = options.Deliveries ?? entry.DeliveriesAfter((entry.Owner == 0 ? 1 : 0) + (options.IdsOnly ? 0 : 1));
                group.Deliver(
                    entry, GroupReplies.GetOrCreateConsumer(context, context[1], group, context[3]), options.DeliveredAt, deliveries);
                claimed.Add(id);
            }
        }

        ReplyClaimed(context, stream, claimed, options.IdsOnly);
        Propagate(context, group, claimed, deleted);
    }

    private static void ClaimIdle(CommandContext context)
    {
        context.Propagation.Replace();
        if (!context.TryReadInteger(4, "ERR Invalid min-idle-time argument for XAUTOCLAIM"u8, out var idle)
            || !StreamIds.TryReadFirst(context, 5, out var first)
            || !TryReadOptions(context, out var count, out var idsOnly)
            || !GroupReplies.TryFind(context, context[1], context[2], out var stream, out var group, isRead: true))
        {
            return;
        }

        var (claimed, deleted) = (new List<StreamId>(), new List<StreamId>());
        var attempts = count > long.MaxValue / ScanFactor ? long.MaxValue : count * ScanFactor;
        var cursor = group.Pending.From(first);
        for (; attempts > 0 && claimed.Count + deleted.Count < count && !cursor.IsEnd; attempts--)
        {
            var entry = new PendingEntry(cursor.Block);
            var id = entry.Id;
            if (!stream.Contains(id))
            {
                group.Remove(entry);
                deleted.Add(id);
                cursor = group.Pending.From(id);
                continue;
            }

            if (entry.IsIdle(idle, context.Now))
            {
                var deliveries = entry.DeliveriesAfter(idsOnly ? 0 : 1);
                group.Deliver(entry, GroupReplies.GetOrCreateConsumer(context, context[1], group, context[3]), context.Now, deliveries);
                claimed.Add(id);
            }

            cursor.MoveNext();
        }

        context.Reply.WriteArrayHeader(3);
        context.Reply.WriteStreamId(cursor.IsEnd ? StreamId.Zero : new PendingEntry(cursor.Block).Id);
        ReplyClaimed(context, stream, claimed, idsOnly);
        ReplyIds(context, deleted);
        Propagate(context, group, claimed, deleted);
    }

    private static void ReplyClaimed(CommandContext context, StreamValue stream, List<StreamId> claimed, bool idsOnly)
    {
        if (idsOnly)
        {
            ReplyIds(context, claimed);
            return;
        }

        context.Reply.WriteArrayHeader(claimed.Count);
        foreach (var id in claimed)
        {
            StreamReplies.ReplyEntry(context.Reply, stream.CreateCursor(id, id));
        }
    }

    private static void ReplyIds(CommandContext context, List<StreamId> ids)
    {
        context.Reply.WriteArrayHeader(ids.Count);
        foreach (var id in ids)
        {
            context.Reply.WriteStreamId(id);
        }
    }

    private static void Propagate(CommandContext context, StreamGroup group, List<StreamId> claimed, List<StreamId> deleted)
    {
        context.CountChanges(claimed.Count + deleted.Count);
        GroupReplies.PropagateRemoval(context, context[1], group, CollectionsMarshal.AsSpan(deleted));
        if (claimed.Count > 0)
        {
            var consumer = group.Consumers.Find(context[3])!;
            consumer.ActiveAt = context.Now;
            GroupReplies.PropagateClaims(context, context[1], group, consumer, CollectionsMarshal.AsSpan(claimed));
        }
    }

    private static bool TryReadOptions(CommandContext context, out long count, out bool idsOnly)
    {
        count = DefaultCount;
        idsOnly = false;
        for (var i = 6; i < context.Count; i++)
        {
            if (i + 1 < context.Count && context.Is(i, "COUNT"u8))
            {
                if (!context.TryReadAtLeast(++i, 1, "ERR COUNT must be > 0"u8, out count))
                {
                    return false;
                }

                if (count > MaxCount)
                {
                    context.Fail("ERR COUNT must be > 0"u8);
                    return false;
                }
            }
            else if (context.Is(i, "JUSTID"u8))
            {
                idsOnly = true;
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
