using System.Buffers.Text;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;

namespace RaftNode.Commands.Keys;

/// <summary>The parsed options of SCAN, HSCAN, SSCAN, and ZSCAN.</summary>
internal readonly struct ScanOptions
{
    private const int DefaultCount = 10;

    /// <summary>The COUNT option, which is a hint for the number of elements to return.</summary>
    public long Count { get; private init; }

    /// <summary>Whether NOVALUES or NOSCORES was specified.</summary>
    public bool OmitsValues { get; private init; }

    /// <summary>The MATCH pattern, or null to match all names.</summary>
    private byte[]? Pattern { get; init; }

    /// <summary>The type name given with the TYPE option, or null to match all types.</summary>
    private byte[]? Type { get; init; }

    /// <summary>Parses the cursor argument, or replies with an error.</summary>
    public static bool TryReadCursor(CommandContext context, int index, out ulong cursor)
    {
        if (TryReadCursor(context[index], out cursor))
        {
            return true;
        }

        context.Fail("ERR invalid cursor"u8);
        return false;
    }

    /// <summary>Parses the options that follow the cursor, or replies with an error.</summary>
    public static bool TryRead(CommandContext context, int first, bool hasType, out ScanOptions options)
    {
        options = default;
        long count = DefaultCount;
        byte[]? pattern = null;
        byte[]? type = null;
        var omitsValues = false;
        for (var i = first; i < context.Count; i++)
        {
            var hasMore = i + 1 < context.Count;
            if (hasMore && context.Is(i, "COUNT"u8))
            {
                if (!context.TryReadInteger(++i, out count))
                {
                    return false;
                }

                if (count < 1)
                {
                    context.Fail(Errors.Syntax);
                    return false;
                }
            }
            else if (hasMore && context.Is(i, "MATCH"u8))
            {
                pattern = context[++i].SequenceEqual("*"u8) ? null : context[i].ToArray();
            }
            else if (hasMore && hasType && context.Is(i, "TYPE"u8))
            {
                type = context[++i].ToArray();
            }
            else if (!(omitsValues = TryReadOmission(context, i)))
            {
                return false;
            }
        }

        options = new ScanOptions { Count = count, Pattern = pattern, Type = type, OmitsValues = omitsValues };
        return true;
    }

    /// <summary>Writes a scan reply that contains the next cursor and the matching elements.</summary>
    public static void Reply(CommandContext context, ulong cursor, IReadOnlyList<byte[]> elements)
    {
        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteBulkString(cursor.ToString());
        context.Reply.WriteArrayHeader(elements.Count);
        foreach (var element in elements)
        {
            context.Reply.WriteBulkString(element);
        }
    }

    /// <summary>Accepts NOVALUES for HSCAN and NOSCORES for ZSCAN. Replies with an error for any other argument.</summary>
    private static bool TryReadOmission(CommandContext context, int index)
    {
        var (option, command) = context.Is(index, "NOVALUES"u8) ? ("NOVALUES", "hscan")
            : context.Is(index, "NOSCORES"u8) ? ("NOSCORES", "zscan")
            : default;
        if (command != context.Command.Name)
        {
            context.Fail(command is null ? "ERR syntax error" : $"ERR {option} option can only be used in {command.ToUpperInvariant()}");
        }

        return !context.HasFailed;
    }

    /// <summary>
    /// Parses a cursor the way C's <c>strtoul</c> does: an empty string is 0, and a negative number wraps around modulo 2^64.
    /// </summary>
    private static bool TryReadCursor(ReadOnlySpan<byte> text, out ulong cursor)
    {
        var digits = text is [(byte)'-' or (byte)'+', ..] ? text[1..] : text;
        cursor = 0;
        if (text.IsEmpty)
        {
            return true;
        }

        var isValid = Utf8Parser.TryParse(digits, out cursor, out var consumed) && consumed == digits.Length;
        cursor = text[0] == (byte)'-' ? 0 - cursor : cursor;
        return isValid;
    }

    /// <summary>Returns whether a name matches the MATCH pattern.</summary>
    public bool Matches(ReadOnlySpan<byte> name) => Pattern is null || Glob.Matches(Pattern, name);

    /// <summary>Returns whether a key is unexpired and matches the MATCH and TYPE filters.</summary>
    public bool Matches(Keyspace database, Entry entry) =>
        !database.HasExpired(entry)
        && Matches(entry.Key)
        && (Type is null || System.Text.Ascii.EqualsIgnoreCase(TypeTable.Get(entry).Name, Type));
}
