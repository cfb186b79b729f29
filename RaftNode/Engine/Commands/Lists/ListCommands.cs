using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Lists;

/// <summary>
/// Implements the list commands, except for the pop and move commands. See https://redis.io/docs/latest/commands/?group=list
/// </summary>
internal static class ListCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("lindex", 3, CommandFlags.ReadOnly, KeySpecification.One, GetAt)
        {
            Summary = "Get an element from a list by its index", Since = "1.0.0",
            Complexity = "O(N) where N is the number of elements traversed, O(1) at either end",
            Arguments = "key index:integer",
        },
        new("linsert", 5, Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert), Insert)
        {
            Summary = "Insert an element before or after another element in a list", Since = "2.2.0",
            Complexity = "O(N) where N is the number of elements before the pivot",
            Arguments = "key (BEFORE | AFTER) pivot element",
        },
        new("llen", 2, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadOnly), Length)
        {
            Summary = "Get the length of a list", Since = "1.0.0", Complexity = "O(1)",
            Arguments = "key",
        },
        new("lpos", -3, CommandFlags.ReadOnly, KeySpecification.One, ListSearch.ReplyPositions)
        {
            Summary = "Return the index of matching elements on a list", Since = "6.0.6",
            Complexity = "O(N) where N is the number of elements compared",
            Arguments = "key element [RANK rank:integer] [COUNT num-matches:integer] [MAXLEN len:integer]",
        },
        new("lpush", -3, Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert),
            context => Push(context, ListEnd.Left))
        {
            Summary = "Prepend one or multiple elements to a list", Since = "1.0.0",
            Complexity = "O(N) where N is the number of elements added",
            Arguments = "key element...",
        },
        new("lpushx", -3, Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert),
            context => Push(context, ListEnd.Left, onlyIfExists: true))
        {
            Summary = "Prepend an element to a list, only if the list exists", Since = "2.2.0",
            Complexity = "O(N) where N is the number of elements added",
            Arguments = "key element...",
        },
        new("lrange", 4, CommandFlags.ReadOnly, KeySpecification.One, GetRange)
        {
            Summary = "Get a range of elements from a list", Since = "1.0.0",
            Complexity = "O(S+N) where S is the distance from the nearest end and N is the length of the range",
            Arguments = "key start:integer stop:integer",
        },
        new("lrem", 4, CommandFlags.Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Remove)
        {
            Summary = "Remove elements from a list", Since = "1.0.0", Complexity = "O(N) where N is the length of the list",
            Arguments = "key count:integer element",
        },
        new("lset", 4, Write, KeySpecification.One, SetAt)
        {
            Summary = "Set the value of an element in a list by its index", Since = "1.0.0",
            Complexity = "O(N) where N is the number of elements traversed, O(1) at either end",
            Arguments = "key index:integer element",
        },
        new("ltrim", 4, CommandFlags.Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Delete), Trim)
        {
            Summary = "Trim a list to the specified range", Since = "1.0.0", Complexity = "O(N) where N is the number of elements removed",
            Arguments = "key start:integer stop:integer",
        },
        new("rpush", -3, Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert),
            context => Push(context, ListEnd.Right))
        {
            Summary = "Append one or multiple elements to a list", Since = "1.0.0",
            Complexity = "O(N) where N is the number of elements added",
            Arguments = "key element...",
        },
        new("rpushx", -3, Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert),
            context => Push(context, ListEnd.Right, onlyIfExists: true))
        {
            Summary = "Append an element to a list, only if the list exists", Since = "2.2.0",
            Complexity = "O(N) where N is the number of elements added",
            Arguments = "key element...",
        },
    ];

    /// <summary>
    /// Looks up a list. The list is null if the key doesn't exist. If the key holds a different type, replies with an error and returns
    /// false.
    /// </summary>
    public static bool TryFind(CommandContext context, ReadOnlySpan<byte> key, out ListValue? list)
    {
        var isValid = context.TryFind(key, DataType.List, out var entry);
        list = isValid && !entry.IsNone ? new ListValue(entry, context.State.Objects) : null;
        return isValid;
    }

    /// <summary>Replies with the given number of list elements, starting at a position and moving away from the specified end.</summary>
    public static void ReplyElements(CommandContext context, ListValue list, ListPosition start, long count, ListEnd from = ListEnd.Left)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        context.Reply.WriteArrayHeader((int)count);
        var cursor = list.CursorAt(start);
        for (; count > 0; count--)
        {
            context.Reply.WriteBulkString(cursor.Current.Text(scratch));
            if (from == ListEnd.Left)
            {
                cursor.Next();
            }
            else
            {
                cursor.Previous();
            }
        }
    }

    /// <summary>Returns the keyspace event name for a push to the given end of a list.</summary>
    public static ReadOnlySpan<byte> PushEvent(ListEnd end) => end == ListEnd.Left ? "lpush"u8 : "rpush"u8;

    private static void Push(CommandContext context, ListEnd end, bool onlyIfExists = false)
    {
        var lookup = context.Database.Locate(context[1]);
        if (!context.CheckType(DataType.List, lookup.Entry))
        {
            return;
        }

        if (lookup.Entry.IsNone && onlyIfExists)
        {
            context.Reply.WriteInteger(0);
            return;
        }

        var list = lookup.Entry.IsNone
            ? ListValue.Create(context.Database, lookup, context[1], context.State.Objects)
            : new ListValue(lookup.Entry, context.State.Objects);
        for (var i = 2; i < context.Count; i++)
        {
            list.Push(end, context[i], context.Settings);
        }

        context.Reply.WriteInteger(list.Count);
        context.Changed(context[1], KeyEvents.List, PushEvent(end), context.Count - 2);
    }

    private static void Length(CommandContext context)
    {
        if (TryFind(context, context[1], out var list))
        {
            context.Reply.WriteInteger(list?.Count ?? 0);
        }
    }

    private static void GetAt(CommandContext context)
    {
        if (!TryFind(context, context[1], out var found))
        {
            return;
        }

        if (found is not { } list)
        {
            context.Reply.WriteNull();
            return;
        }

        if (!context.TryReadInteger(2, out var index))
        {
            return;
        }

        var position = list.Seek(index);
        if (position.IsEnd)
        {
            context.Reply.WriteNull();
            return;
        }

        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        context.Reply.WriteBulkString(list.ElementAt(position).Text(scratch));
    }

    private static void SetAt(CommandContext context)
    {
        if (!TryFind(context, context[1], out var found))
        {
            return;
        }

        if (found is not { } list)
        {
            context.Fail(Errors.NoSuchKey);
            return;
        }

        if (!context.TryReadInteger(2, out var index))
        {
            return;
        }

        var position = list.Seek(index);
        if (position.IsEnd)
        {
            context.Fail("ERR index out of range"u8);
            return;
        }

        list.Replace(position, context[3], context.Settings);
        context.Reply.WriteOk();
        context.Changed(context[1], KeyEvents.List, "lset"u8);
    }

    private static void GetRange(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var first) || !context.TryReadInteger(3, out var last)
            || !TryFind(context, context[1], out var found))
        {
            return;
        }

        if (found is { } list)
        {
            var (start, count) = IndexRange.Of(first, last, list.Count);
            ReplyElements(context, list, list.Seek(start), count);
        }
        else
        {
            context.Reply.WriteArrayHeader(0);
        }
    }

    private static void Trim(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var first) || !context.TryReadInteger(3, out var last)
            || !TryFind(context, context[1], out var found))
        {
            return;
        }

        if (found is { } list)
        {
            var before = list.Count;
            var (start, count) = IndexRange.Of(first, last, before);
            list.RemoveRange(start + count, before - start - count);
            list.RemoveRange(0, start);
            context.Changed(context[1], KeyEvents.List, "ltrim"u8, before - count);
            context.RemoveIfEmpty(count);
        }

        context.Reply.WriteOk();
    }

    private static void Insert(CommandContext context)
    {
        var isAfter = context.Is(2, "AFTER"u8);
        if (!isAfter && !context.Is(2, "BEFORE"u8))
        {
            context.Fail(Errors.Syntax);
            return;
        }

        if (!TryFind(context, context[1], out var found))
        {
            return;
        }

        if (found is not { } list)
        {
            context.Reply.WriteInteger(0);
            return;
        }

        var pivot = ListSearch.Find(list, context[3]);
        if (pivot.IsEnd)
        {
            context.Reply.WriteInteger(-1);
            return;
        }

        list.Insert(pivot, context[4], isAfter, context.Settings);
        context.Reply.WriteInteger(list.Count);
        context.Changed(context[1], KeyEvents.List, "linsert"u8);
    }

    private static void Remove(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var wanted) || !TryFind(context, context[1], out var found))
        {
            return;
        }

        var removed = found is { } list ? ListSearch.Remove(list, context[3], wanted) : 0;
        if (removed > 0)
        {
            context.Changed(context[1], KeyEvents.List, "lrem"u8, removed);
            context.RemoveIfEmpty(found!.Value.Count);
        }

        context.Reply.WriteInteger(removed);
    }
}
