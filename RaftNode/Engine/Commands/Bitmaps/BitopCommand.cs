using RaftNode.Store.Keys;

namespace RaftNode.Commands.Bitmaps;

/// <summary>
/// Implements BITOP, which performs a bitwise operation on strings and stores the result. See https://redis.io/docs/latest/commands/bitop/
/// </summary>
internal static class BitopCommand
{
    /// <summary>The maximum number of source entries to allocate on the stack.</summary>
    private const int MaxSourcesOnStack = 16;

    private const int FirstSource = 3;

    private static readonly KeySpecification Keys = new(KeyRange.At(2), KeyRange.At(FirstSource, last: -1));

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("bitop", -4, CommandFlags.Write | CommandFlags.DenyOutOfMemory,
            Keys.WithUse(KeyUse.Overwrite | KeyUse.Update, KeyUse.ReadOnly | KeyUse.Access), Combine)
        {
            Summary = "Perform bitwise operations between strings", Since = "2.6.0",
            Complexity = "O(N) where N is the total length of the source strings",
            Arguments = "(AND | OR | XOR | NOT | DIFF | DIFF1 | ANDOR | ONE) destkey:key key...",
        },
    ];

    private static void Combine(CommandContext context)
    {
        var count = context.Count - FirstSource;
        var sources = count <= MaxSourcesOnStack ? stackalloc Entry[MaxSourcesOnStack] : new Entry[count];
        if (TryReadOperation(context, out var operation) && TryFindSources(context, sources[..count], out var length))
        {
            Store(context, operation, sources[..count], length);
        }
    }

    private static void Store(CommandContext context, BitOperation operation, ReadOnlySpan<Entry> sources, int length)
    {
        var key = context[2];
        if (length > 0)
        {
            // Build the result in a new entry, because the destination key may also be a source.
            var result = Entry.Create(key, DataType.String, DataEncoding.Raw, length);
            operation.Execute(sources, result.Bytes);
            context.Database.SetPrebuilt(context.Database.Locate(key), result);
            context.Changed(key, KeyEvents.String, "set"u8);
        }
        else if (context.Database.Remove(key))
        {
            context.Changed(key, KeyEvents.Generic, "del"u8);
        }

        context.Reply.WriteInteger(length);
    }

    /// <summary>Looks up the source strings and computes their maximum length. Replies with an error if a key has the wrong type.</summary>
    private static bool TryFindSources(CommandContext context, Span<Entry> sources, out int length)
    {
        length = 0;
        for (var i = 0; i < sources.Length; i++)
        {
            if (!context.TryFind(context[FirstSource + i], DataType.String, out sources[i], isRead: true))
            {
                return false;
            }

            length = Math.Max(length, sources[i].IsNone ? 0 : StringValues.GetLength(sources[i]));
        }

        return true;
    }

    private static bool TryReadOperation(CommandContext context, out BitOperation operation)
    {
        var found = ParseOperation(context);
        operation = found ?? default;
        var hasOneSource = context.Count == FirstSource + 1;
        if (found is null)
        {
            context.Fail(Errors.Syntax);
        }
        else if (operation == BitOperation.Not && !hasOneSource)
        {
            context.Fail("ERR BITOP NOT must be called with a single source key."u8);
        }
        else if (operation is BitOperation.Diff or BitOperation.Diff1 or BitOperation.AndOr && hasOneSource)
        {
            context.Fail($"ERR BITOP {operation.ToString().ToUpperInvariant()} must be called with at least two source keys.");
        }

        return !context.HasFailed;
    }

    private static BitOperation? ParseOperation(CommandContext context) =>
        context.Is(1, "AND"u8) ? BitOperation.And
        : context.Is(1, "OR"u8) ? BitOperation.Or
        : context.Is(1, "XOR"u8) ? BitOperation.Xor
        : context.Is(1, "NOT"u8) ? BitOperation.Not
        : context.Is(1, "DIFF"u8) ? BitOperation.Diff
        : context.Is(1, "DIFF1"u8) ? BitOperation.Diff1
        : context.Is(1, "ANDOR"u8) ? BitOperation.AndOr
        : context.Is(1, "ONE"u8) ? BitOperation.One
        : null;
}
