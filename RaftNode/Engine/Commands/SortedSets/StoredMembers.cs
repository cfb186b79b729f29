using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.SortedSets;

/// <summary>The end of ZRANGESTORE, ZUNIONSTORE and their like.</summary>
internal static class StoredMembers
{
    /// <summary>The maximum number of members in one propagated ZADD, which keeps it below a replica's request limits.</summary>
    private const int MembersInRequest = 1024;

    /// <summary>Propagates the result as DEL and ZADD instead of the request. Call this before <see cref="Answer"/>.</summary>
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

    /// <summary>Stores members under the first key, which goes when there are none, and answers how many. They are taken over.</summary>
    public static void Answer(CommandContext context, RankedSet members, ReadOnlySpan<byte> eventName)
    {
        var count = members.Count;
        StoredResult.Answer(
            context, context[1], count, KeyEvents.SortedSet, eventName, changes: 1,
            (in place, key) => ZsetValue.Store(context.Database, place, key, members, context.Settings));
        if (count == 0)
        {
            members.Free();
        }
    }
}
