using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Strings;

/// <summary>
/// Implements INCREX, which increments a counter with optional bounds and expiration. A typical use is rate limiting. See
/// https://redis.io/docs/latest/commands/increx/
/// </summary>
internal static class IncrexCommand
{
    public static IEnumerable<Command> Definitions { get; } =
    [
        new("increx", -2, CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast,
            KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update), Increment)
        {
            Summary = "Increment the numeric value of a key within bounds, and optionally set its expiration", Since = "8.8.0",
            Complexity = "O(1)",
            Arguments = "key [BYFLOAT float:double | BYINT integer:integer] [SATURATE] [LBOUND lowerbound] [UBOUND upperbound] "
                + "[EX seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:time | PXAT unix-time-milliseconds:time "
                + "| PERSIST] [ENX]",
        },
    ];

    private static void Increment(CommandContext context)
    {
        if (!IncrexOptions.TryRead(context, out var options))
        {
            return;
        }

        if (options.IsFloat)
        {
            IncrementFloat(context, options);
        }
        else
        {
            IncrementInteger(context, options);
        }
    }

    private static void IncrementInteger(CommandContext context, IncrexOptions options)
    {
        var (by, lower, upper) = (1L, long.MinValue, long.MaxValue);
        if ((options.Increment > 0
                && !context.TryReadInteger(options.Increment, "ERR Increment is not an integer or out of range"u8, out by))
            || (options.Lower > 0 && !context.TryReadInteger(options.Lower, "ERR LBOUND is not an integer or out of range"u8, out lower))
            || (options.Upper > 0 && !context.TryReadInteger(options.Upper, "ERR UBOUND is not an integer or out of range"u8, out upper))
            || !CheckBounds(context, lower <= upper)
            || !options.TryReadExpiry(context, out var expiresAt)
            || !TryLocate(context, out var lookup))
        {
            return;
        }

        var old = 0L;
        if (!lookup.Entry.IsNone && !StringValues.TryReadInteger(lookup.Entry, out old))
        {
            context.Fail(Errors.NotAnInteger);
            return;
        }

        var sum = (Int128)old + by;
        if ((sum < lower || sum > upper) && !options.Saturates)
        {
            Reply(context, old, 0);
            return;
        }

        var number = (long)Int128.Clamp(sum, lower, upper);
        var applied = (Int128)number - old;
        if (applied < long.MinValue || applied > long.MaxValue)
        {
            context.Fail("ERR applied increment would overflow"u8);
            return;
        }

        Span<byte> text = stackalloc byte[IntegerText.MaxBytes];
        number.TryFormat(text, out var length);
        Store(context, lookup, text[..length], options, expiresAt);
        Reply(context, number, (long)applied);
    }

    private static void IncrementFloat(CommandContext context, IncrexOptions options)
    {
        var (by, lower, upper) = (default(ExtendedFloat), ExtendedFloat.MinValue, ExtendedFloat.MaxValue);
        if (!TryReadFloat(context, options.Increment, "ERR Increment is not a valid float"u8, ref by)
            || !IsFinite(context, by, "ERR BYFLOAT increment cannot be Infinity"u8)
            || !TryReadFloat(context, options.Lower, "ERR LBOUND is not a valid float"u8, ref lower)
            || !TryReadFloat(context, options.Upper, "ERR UBOUND is not a valid float"u8, ref upper)
            || !CheckBounds(context, !lower.IsGreaterThan(upper))
            || !options.TryReadExpiry(context, out var expiresAt)
            || !TryLocate(context, out var lookup))
        {
            return;
        }

        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        ExtendedFloat old = default;
        if (!lookup.Entry.IsNone && !ExtendedFloat.TryParse(StringValues.GetText(lookup.Entry, scratch), out old))
        {
            context.Fail(Errors.NotAFloat);
            return;
        }

        if (!IsFinite(context, old, "ERR value cannot be Infinity"u8))
        {
            return;
        }

        var number = old + by;
        if ((number.IsGreaterThan(upper) || lower.IsGreaterThan(number)) && !options.Saturates)
        {
            Reply(context, old, default);
            return;
        }

        number = number.IsGreaterThan(upper) ? upper : lower.IsGreaterThan(number) ? lower : number;
        var applied = number + (old * -1);
        if (IsFinite(context, applied, "ERR applied increment would be Infinity"u8))
        {
            Store(context, lookup, Encoding.ASCII.GetBytes(number.ToString()), options, expiresAt);
            Reply(context, number, applied);
        }
    }

    private static bool TryReadFloat(CommandContext context, int index, ReadOnlySpan<byte> error, ref ExtendedFloat number)
    {
        if (index == 0 || ExtendedFloat.TryParse(context[index], out number))
        {
            return true;
        }

        context.Fail(error);
        return false;
    }

    private static bool IsFinite(CommandContext context, ExtendedFloat number, ReadOnlySpan<byte> error)
    {
        if (number.IsInfinite)
        {
            context.Fail(error);
        }

        return !number.IsInfinite;
    }

    private static bool CheckBounds(CommandContext context, bool areInOrder)
    {
        if (!areInOrder)
        {
            context.Fail("ERR LBOUND can't be greater than UBOUND"u8);
        }

        return areInOrder;
    }

    private static bool TryLocate(CommandContext context, out KeyLookup lookup)
    {
        lookup = context.Database.Locate(context[1]);
        return context.CheckType(DataType.String, lookup.Entry);
    }

    /// <summary>Stores the new value, updates the expiration time, and propagates the result.</summary>
    private static void Store(CommandContext context, in KeyLookup lookup, ReadOnlySpan<byte> text, IncrexOptions options, long expiresAt)
    {
        var oldExpiry = lookup.Entry.IsNone ? 0 : lookup.Entry.ExpiresAt;
        expiresAt = options.OnlyWithoutExpiry && oldExpiry != 0 ? 0 : expiresAt;
        if (expiresAt != 0 && context.State.IsExpired(expiresAt))
        {
            Remove(context, lookup);
            return;
        }

        var entry = context.Database.SetString(lookup, context[1], text, keepExpiry: !options.Persists);
        context.Changed(context[1], KeyEvents.String, options.IsFloat ? "incrbyfloat"u8 : "incrby"u8);
        if (options.Persists && oldExpiry != 0)
        {
            context.Notify(KeyEvents.Generic, "persist"u8, context[1]);
        }

        if (expiresAt != 0)
        {
            context.Database.SetExpiry(entry, expiresAt);
            context.Notify(KeyEvents.Generic, "expire"u8, context[1]);
        }

        PropagatedSet.Add(context, context[1], text, keepsExpiry: !options.Persists, expiresAt);
    }

    private static void Remove(CommandContext context, in KeyLookup lookup)
    {
        if (!lookup.Entry.IsNone)
        {
            context.Database.Remove(lookup);
            context.Propagation.AddDelete(context[1]);
            context.Changed(context[1], KeyEvents.Generic, "del"u8);
        }
    }

    /// <summary>Replies with the resulting value and the increment that was actually applied.</summary>
    private static void Reply(CommandContext context, long number, long applied)
    {
        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteInteger(number);
        context.Reply.WriteInteger(applied);
    }

    private static void Reply(CommandContext context, ExtendedFloat number, ExtendedFloat applied)
    {
        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteDouble(Encoding.ASCII.GetBytes(number.ToString()));
        context.Reply.WriteDouble(Encoding.ASCII.GetBytes(applied.ToString()));
    }
}
