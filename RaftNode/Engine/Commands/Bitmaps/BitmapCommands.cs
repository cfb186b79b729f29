using RaftNode.Commands.Strings;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Implements SETBIT, GETBIT, BITCOUNT, and BITPOS. See https://redis.io/docs/latest/commands/?group=bitmap</summary>
internal static class BitmapCommands
{
    private const int HighestBit = 0x80;
    private const int BitsInByte = 8;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("bitcount", -2, CommandFlags.ReadOnly, KeySpecification.One, Count)
        {
            Summary = "Count set bits in a string", Since = "2.6.0", Complexity = "O(N) where N is the length of the range",
            Arguments = "key [start:integer end:integer [BYTE | BIT]]",
        },
        new("bitpos", -3, CommandFlags.ReadOnly, KeySpecification.One, FindFirst)
        {
            Summary = "Find first bit set or clear in a string", Since = "2.8.7", Complexity = "O(N) where N is the length of the range",
            Arguments = "key bit:integer [start:integer [end:integer [BYTE | BIT]]]",
        },
        new("getbit", 3, CommandFlags.ReadOnly | CommandFlags.Fast, KeySpecification.One, GetBit)
        {
            Summary = "Returns the bit value at offset in the string value stored at key", Since = "2.2.0", Complexity = "O(1)",
            Arguments = "key offset:integer",
        },
        new("setbit", 4, CommandFlags.Write | CommandFlags.DenyOutOfMemory,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update), SetBit)
        {
            Summary = "Sets or clears the bit at offset in the string value stored at key", Since = "2.2.0",
            Complexity = "O(1), not counting the time to copy or grow the string",
            Arguments = "key offset:integer value:integer",
        },
    ];

    private static void SetBit(CommandContext context)
    {
        var notABit = "ERR bit is not an integer or out of range"u8;
        if (!BitOffset.TryRead(context, 2, out var offset) || !context.TryReadInteger(3, notABit, out var bit))
        {
            return;
        }

        if (bit is not (0 or 1))
        {
            context.Fail(notABit);
            return;
        }

        var lookup = context.Database.Locate(context[1]);
        if (!context.CheckType(DataType.String, lookup.Entry))
        {
            return;
        }

        var index = (int)(offset / BitsInByte);
        var mask = HighestBit >> (int)(offset % BitsInByte);
        ref var value = ref MutableString.EnsureLength(context, lookup, index + 1, out var isLonger).Bytes[index];
        var old = (value & mask) == 0 ? 0 : 1;
        if (isLonger || old != bit)
        {
            value = (byte)(bit == 0 ? value & ~mask : value | mask);
            context.Changed(context[1], KeyEvents.String, "setbit"u8);
        }

        context.Reply.WriteInteger(old);
    }

    private static void GetBit(CommandContext context)
    {
        if (!BitOffset.TryRead(context, 2, out var offset) || !context.TryFind(context[1], DataType.String, out var entry))
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = entry.IsNone ? [] : StringValues.GetText(entry, scratch);
        var index = (int)(offset / BitsInByte);
        var isSet = index < text.Length && (text[index] & (HighestBit >> (int)(offset % BitsInByte))) != 0;
        context.Reply.WriteInteger(isSet ? 1 : 0);
    }

    private static void Count(CommandContext context)
    {
        if (!context.TryFind(context[1], DataType.String, out var entry))
        {
            return;
        }

        // Like Redis, don't validate the remaining arguments if the key doesn't exist.
        if (entry.IsNone)
        {
            context.Reply.WriteInteger(0);
            return;
        }

        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = StringValues.GetText(entry, scratch);
        if (context.Count == 2)
        {
            context.Reply.WriteInteger(Bits.Count(text, BitRange.All(text.Length)));
            return;
        }

        if (context.Count is 3 or > 5)
        {
            context.Fail(Errors.Syntax);
            return;
        }

        if (!context.TryReadInteger(2, out var start) || !context.TryReadInteger(3, out var end))
        {
            return;
        }

        if (start < 0 && end < 0 && start > end)
        {
            context.Reply.WriteInteger(0);
        }
        else if (TryReadUnit(context, 4, out var isInBits))
        {
            context.Reply.WriteInteger(Bits.Count(text, BitRange.Of(start, end, text.Length, isInBits)));
        }
    }

    private static void FindFirst(CommandContext context)
    {
        if (!context.TryReadInteger(2, out var bit))
        {
            return;
        }

        if (bit is not (0 or 1))
        {
            context.Fail("ERR The bit argument must be 1 or 0."u8);
            return;
        }

        if (!context.TryFind(context[1], DataType.String, out var entry))
        {
            return;
        }

        if (entry.IsNone)
        {
            context.Reply.WriteInteger(bit == 0 ? 0 : -1);
            return;
        }

        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        var text = StringValues.GetText(entry, scratch);
        if (!TryReadRange(context, text.Length, out var range))
        {
            return;
        }

        // If the request has no end index, the string is treated as zero-padded on the right.
        var found = Bits.IndexOf(text, bit == 1, range);
        var isZeroPadded = bit == 0 && context.Count < 5 && !range.IsEmpty;
        context.Reply.WriteInteger(found < 0 && isZeroPadded ? range.Last + 1 : found);
    }

    /// <summary>Parses the range arguments of BITPOS, or replies with an error.</summary>
    private static bool TryReadRange(CommandContext context, int length, out BitRange range)
    {
        range = BitRange.All(length);
        if (context.Count == 3)
        {
            return true;
        }

        if (context.Count > 6)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        var end = -1L;
        if (!context.TryReadInteger(3, out var start)
            || !TryReadUnit(context, 5, out var isInBits)
            || (context.Count > 4 && !context.TryReadInteger(4, out end)))
        {
            return false;
        }

        range = BitRange.Of(start, end, length, isInBits);
        return true;
    }

    /// <summary>Parses the optional BYTE or BIT argument, or replies with an error. The default is BYTE.</summary>
    private static bool TryReadUnit(CommandContext context, int index, out bool isInBits)
    {
        isInBits = context.Count > index && context.Is(index, "BIT"u8);
        if (context.Count <= index || isInBits || context.Is(index, "BYTE"u8))
        {
            return true;
        }

        context.Fail(Errors.Syntax);
        return false;
    }
}
