using RaftNode.Store.Streams;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XDELEX and XACKDEL. Both commands are propagated as XACK and XDEL. See https://redis.io/docs/latest/commands/xackdel/
/// </summary>
internal static class DeleteCommands
{
    private const int NotFound = -1;
    private const int Deleted = 1;
    private const int StillReferenced = 2;

    private const CommandFlags Flags = CommandFlags.Write | CommandFlags.Fast;
    private const string Options = $"{ReferencePolicies.Syntax} IDS (numids:integer id...)";

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xackdel", -6, Flags, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update | KeyUse.Delete),
            static context => Delete(context, hasGroup: true))
        {
            Summary = "Acknowledge entries for a consumer group and delete them", Since = "8.2.0",
            Complexity = "O(N*G*log(M)) for N IDs, G consumer groups, and M pending entries",
            Arguments = $"key group {Options}",
        },
        new("xdelex", -5, Flags, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete),
            static context => Delete(context, hasGroup: false))
        {
            Summary = "Delete entries, with control over the consumer groups that reference them", Since = "8.2.0",
            Complexity = "O(N*G*log(M)) for N IDs, G consumer groups, and M pending entries",
            Arguments = $"key {Options}",
        },
    ];

    private static void Delete(CommandContext context, bool hasGroup)
    {
        context.Propagation.Replace();
        if (!StreamReplies.TryFind(context, context[1], out var stream, isRead: hasGroup)
            || !TryReadOptions(context, hasGroup ? 3 : 2, out var policy, out var first, out var count))
        {
            return;
        }

        var group = hasGroup ? stream?.Groups.Find(context[2]) : null;
        if (stream is null || (hasGroup && group is null))
        {
            context.Reply.WriteArrayHeader(count);
            for (var i = 0; i < count; i++)
            {
                context.Reply.WriteInteger(NotFound);
            }
        }
        else if (StreamIds.TryReadAll(context, first, count, out var ids))
        {
            Delete(context, stream, group, policy, ids);
        }
    }

    private static void Delete(CommandContext context, StreamValue stream, StreamGroup? group, ReferencePolicy policy, StreamId[] ids)
    {
        var (acknowledgments, deleted) = (new Acknowledgments(stream), new List<StreamId>(ids.Length));
        context.Reply.WriteArrayHeader(ids.Length);
        foreach (var id in ids)
        {
            if (group is not null && !acknowledgments.TryRemove(group, id))
            {
                context.Reply.WriteInteger(NotFound);
            }
            else if (!acknowledgments.TryApply(policy, id))
            {
                context.Reply.WriteInteger(StillReferenced);
            }
            else if (stream.Delete(id))
            {
                deleted.Add(id);
                context.Reply.WriteInteger(Deleted);
            }
            else
            {
                context.Reply.WriteInteger(group is null ? NotFound : Deleted);
            }
        }

        acknowledgments.Propagate(context);
        if (deleted.Count > 0)
        {
            context.Changed(context[1], KeyEvents.Stream, "xdel"u8, deleted.Count);
            var request = context.Propagation.Add(2 + deleted.Count);
            request.WriteBulkString("XDEL"u8);
            request.WriteBulkString(context[1]);
            deleted.ForEach(request.WriteStreamId);
        }
    }

    /// <summary>
    /// Parses the reference policy and locates the IDS list, which can appear in either order. Replies with an error if they're invalid.
    /// </summary>
    private static bool TryReadOptions(CommandContext context, int index, out ReferencePolicy policy, out int first, out int count)
    {
        (policy, first, count) = (ReferencePolicy.Keep, 0, 0);
        for (var hasPolicy = false; index < context.Count; index++)
        {
            if (!hasPolicy && ReferencePolicies.Parse(context, index) is { } named)
            {
                (policy, hasPolicy) = (named, true);
            }
            else if (!context.Is(index, "IDS"u8) || index + 1 == context.Count)
            {
                context.Fail(Errors.Syntax);
                return false;
            }
            else if (StreamIds.TryReadCount(
                context, ++index, "ERR Number of IDs must be a positive integer"u8,
                "ERR The `numids` parameter must match the number of arguments"u8, out count))
            {
                (first, index) = (index + 1, index + count);
            }
            else
            {
                return false;
            }
        }

        if (count == 0)
        {
            context.Fail("ERR IDS option is required"u8);
        }

        return count > 0;
    }
}
