using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>Implements XACK and XPENDING, which operate on entries that have been delivered but not yet acknowledged.</summary>
internal static class PendingCommands
{
    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xack", -4, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update), Acknowledge)
        {
            Summary = "Acknowledge pending entries of a consumer group", Since = "5.0.0",
            Complexity = "O(N*log(M)) for N IDs and M pending entries",
            Arguments = "key group id...",
        },
        new("xpending", -3, CommandFlags.ReadOnly, KeySpecification.One, ReplyPending)
        {
            Summary = "Get the pending entries of a consumer group", Since = "5.0.0",
            Complexity = "O(N) where N is the number of entries scanned, or the number of consumers if no range is given",
            Arguments = "key group [[IDLE min-idle-time:integer] start end count:integer [consumer]]",
            Tips = ["nondeterministic_output"],
        },
    ];

    private static void Acknowledge(CommandContext context)
    {
        if (!StreamReplies.TryFind(context, context[1], out var stream, isRead: true))
        {
            return;
        }

        if (stream?.Groups.Find(context[2]) is not { } group)
        {
            context.Reply.WriteInteger(0);
            return;
        }

        // Validate all IDs before acknowledging any of them.
        for (var i = 3; i < context.Count; i++)
        {
            if (!StreamIds.TryRead(context, i, out _))
            {
                return;
            }
        }

        var acknowledged = 0;
        for (var i = 3; i < context.Count; i++)
        {
            acknowledged += group.Acknowledge(StreamIds.ParseValidated(context[i])) ? 1 : 0;
        }

        context.CountChanges(acknowledged);
        context.Reply.WriteInteger(acknowledged);
    }

    private static void ReplyPending(CommandContext context)
    {
        PendingRange range = default;
        if ((context.Count > 3 && !PendingRange.TryRead(context, out range))
            || !GroupReplies.TryFind(context, context[1], context[2], out _, out var group))
        {
            return;
        }

        if (context.Count == 3)
        {
            ReplySummary(context, group);
        }
        else
        {
            ReplyRange(context, group, range);
        }
    }

    private static void ReplySummary(CommandContext context, StreamGroup group)
    {
        context.Reply.WriteArrayHeader(4);
        context.Reply.WriteInteger(group.Pending.Count);
        if (group.Pending.Count == 0)
        {
            context.Reply.WriteNull();
            context.Reply.WriteNull();
            context.Reply.WriteNullArray();
            return;
        }

        context.Reply.WriteStreamId(new PendingEntry(group.Pending.From(StreamId.Zero).Block).Id);
        context.Reply.WriteStreamId(new PendingEntry(group.Pending.Last().Block).Id);
        context.Reply.WriteArrayHeader(group.Consumers.All.Count(static consumer => consumer.Pending.Count > 0));
        foreach (var consumer in group.Consumers.All.Where(static consumer => consumer.Pending.Count > 0))
        {
            context.Reply.WriteArrayHeader(2);
            context.Reply.WriteBulkString(consumer.Name);
            context.Reply.WriteBulkInteger(consumer.Pending.Count);
        }
    }

    private static void ReplyRange(CommandContext context, StreamGroup group, in PendingRange range)
    {
        var found = new List<PendingEntry>();
        var all = range.ConsumerIndex == 0 ? group.Pending : group.Consumers.Find(context[range.ConsumerIndex])?.Pending;
        for (var cursor = all?.From(range.First) ?? default; !cursor.IsEnd && found.Count < range.Count; cursor.MoveNext())
        {
            var entry = new PendingEntry(cursor.Block);
            if (entry.Id > range.Last)
            {
                break;
            }

            if (entry.IsIdle(range.MinIdle, context.Now))
            {
                found.Add(entry);
            }
        }

        context.Reply.WriteArrayHeader(found.Count);
        foreach (var entry in found)
        {
            context.Reply.WriteArrayHeader(4);
            context.Reply.WriteStreamId(entry.Id);
            context.Reply.WriteBulkString(group.GetOwner(entry)?.Name ?? []);
            context.Reply.WriteInteger(entry.IsReleased ? -1 : Math.Max(0, context.Now - entry.DeliveredAt));
            context.Reply.WriteInteger(entry.Deliveries);
        }
    }
}
