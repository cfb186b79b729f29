using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>Stores and propagates the result of ZRANGESTORE, ZUNIONSTORE, and similar commands.</summary>
internal static class StoredMembers
{
    /// <summary>
    /// The maximum number of members in one propagated ZADD. This keeps each command within a replica's request size limits.
    /// </summary>
    private const int MembersInRequest = 1024;

    /// <summary>
    /// Propagates the result as DEL and ZADD commands instead of the original request. Call this before <see cref="StoreAndReply"/>.
    /// </summary>
    public static void Propagate(CommandContext context, RankedSet members)
    {
        if (!context.Database.Inspect(context[1]).IsNone)
        {
            context.Propagation.AddDelete(context[1]);
        }

        Span<byte> score = stackalloc byte[DoubleText.MaxBytes];
        var cursor = new ZsetCursor(members.At(0), members.Count, isReverse: false);
        for (var left = members.Count; left > 0; left -= MembersInRequest)
        {
            var count = Math.Min(left, MembersInRequest);
            var request = context.Propagation.Add(2 + (2 * count));
            request.WriteBulkString("ZADD"u8);
            request.WriteBulkString(context[1]);
            for (var i = 0; i < count; i++, cursor.MoveNext())
            {
                request.WriteBulkString(score[..DoubleText.Format(cursor.Score, score)]);
                request.WriteBulkString(cursor.Member(scratch: default));
            }
        }
    }

    /// <summary>
    /// Stores the members at the destination key, or deletes that key if there are no members, and replies with the member count. This
    /// method takes ownership of <paramref name="members"/>.
    /// </summary>
    public static void StoreAndReply(CommandContext context, RankedSet members, ReadOnlySpan<byte> eventName)
    {
        var count = members.Count;
        StoredResult.StoreAndReply(
            context, context[1], count, KeyEvents.SortedSet, eventName, changes: 1,
            (in place, key) => ZsetValue.Store(context.Database, place, key, members, context.Settings));
        if (count == 0)
        {
            members.Free();
        }
    }
}
