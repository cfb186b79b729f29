using RaftNode.Store.Numbers;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Lists;

/// <summary>Searches a list for elements equal to a value. Used by LPOS, LREM, and LINSERT.</summary>
internal static class ListSearch
{
    /// <summary>Returns the position of the first matching element, searching from the head of the list.</summary>
    public static ListPosition Find(ListValue list, ReadOnlySpan<byte> value)
    {
        var isNumber = IntegerText.TryParse(value, out var number);
        var cursor = list.CursorAt(list.Seek(ListEnd.Left));
        while (!cursor.IsEnd && !cursor.Current.Matches(value, isNumber, number))
        {
            cursor.Next();
        }

        return cursor.Position;
    }

    /// <summary>
    /// Removes up to the given number of matching elements and returns the number removed. A negative count searches from the tail, and 0
    /// removes all matches.
    /// </summary>
    public static long Remove(ListValue list, ReadOnlySpan<byte> value, long wanted)
    {
        var isNumber = IntegerText.TryParse(value, out var number);
        var isBackwards = wanted < 0;
        var limit = Math.Max(wanted, -wanted) is > 0 and var count ? count : long.MaxValue;
        var removed = 0L;
        var cursor = list.CursorAt(list.Seek(isBackwards ? ListEnd.Right : ListEnd.Left));
        while (!cursor.IsEnd && removed < limit)
        {
            if (!cursor.Current.Matches(value, isNumber, number))
            {
                Step(ref cursor, isBackwards);
                continue;
            }

            var following = list.Remove(cursor.Position);
            removed++;
            if (!isBackwards)
            {
                cursor = list.CursorAt(following);
            }
            else if (following.IsEnd)
            {
                cursor = list.CursorAt(list.Seek(ListEnd.Right));
            }
            else
            {
                cursor = list.CursorAt(following);
                cursor.Previous();
            }
        }

        return removed;
    }

    /// <summary>Implements LPOS. See https://redis.io/docs/latest/commands/lpos/</summary>
    public static void ReplyPositions(CommandContext context)
    {
        if (!TryReadOptions(context, out var rank, out var count, out var limit)
            || !ListCommands.TryFind(context, context[1], out var list))
        {
            return;
        }

        var indexes = list is { } found ? FindIndexes(found, context[2], rank, count ?? 1, limit) : [];
        if (count is not null)
        {
            context.Reply.WriteArrayHeader(indexes.Count);
            foreach (var index in indexes)
            {
                context.Reply.WriteInteger(index);
            }
        }
        else if (indexes.Count > 0)
        {
            context.Reply.WriteInteger(indexes[0]);
        }
        else
        {
            context.Reply.WriteNull();
        }
    }

    private static List<long> FindIndexes(ListValue list, ReadOnlySpan<byte> value, long rank, long count, long limit)
    {
        var isNumber = IntegerText.TryParse(value, out var number);
        var isBackwards = rank < 0;
        // Negating long.MinValue overflows, so that rank returns the first match found, as it does in Redis.
        var toSkip = Math.Max(1, Math.Max(rank, -rank)) - 1;
        var indexes = new List<long>();
        var cursor = list.CursorAt(list.Seek(isBackwards ? ListEnd.Right : ListEnd.Left));
        for (var compared = 0L; !cursor.IsEnd && (limit == 0 || compared < limit); compared++, Step(ref cursor, isBackwards))
        {
            if (!cursor.Current.Matches(value, isNumber, number) || toSkip-- > 0)
            {
                continue;
            }

            indexes.Add(isBackwards ? list.Count - 1 - compared : compared);
            if (indexes.Count == count)
            {
                break;
            }
        }

        return indexes;
    }

    private static void Step(ref ListCursor cursor, bool isBackwards)
    {
        if (isBackwards)
        {
            cursor.Previous();
        }
        else
        {
            cursor.Next();
        }
    }

    /// <summary>
    /// Parses the RANK, COUNT, and MAXLEN options of LPOS, or replies with an error. The count is null if COUNT is omitted, and 0 means all
    /// matches.
    /// </summary>
    private static bool TryReadOptions(CommandContext context, out long rank, out long? count, out long limit)
    {
        (rank, count, limit) = (1, null, 0);
        for (var i = 3; i < context.Count; i += 2)
        {
            if (i + 1 == context.Count)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            if (context.Is(i, "RANK"u8))
            {
                if (!context.TryReadInteger(i + 1, out rank))
                {
                    return false;
                }

                if (rank == 0)
                {
                    context.Fail(
                        "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... "u8
                        + "or use negative to start from the end of the list"u8);
                    return false;
                }
            }
            else if (context.Is(i, "COUNT"u8))
            {
                if (!context.TryReadAtLeast(i + 1, 0, "ERR COUNT can't be negative"u8, out var read))
                {
                    return false;
                }

                count = read;
            }
            else if (context.Is(i, "MAXLEN"u8))
            {
                if (!context.TryReadAtLeast(i + 1, 0, "ERR MAXLEN can't be negative"u8, out limit))
                {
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
