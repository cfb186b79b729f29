using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>The operations that BITFIELD can perform on a field.</summary>
internal enum BitFieldAction
{
    Get,
    Set,
    Add,
}

/// <summary>Parses and enumerates the operations in a BITFIELD request. See https://redis.io/docs/latest/commands/bitfield/</summary>
/// <param name="context">The command context.</param>
internal ref struct BitFieldOperations(CommandContext context)
{
    private int _next = 2;

    /// <summary>The operation to perform on the current field.</summary>
    public BitFieldAction Action { get; private set; }

    public BitField Field { get; private set; }

    /// <summary>The value for SET, or the increment for INCRBY.</summary>
    public long Operand { get; private set; }

    /// <summary>The mode set by the most recent OVERFLOW option. It applies to all subsequent operations.</summary>
    public BitOverflow Overflow { get; private set; }

    /// <summary>
    /// Parses the next operation. Returns false at the end of the request, or after replying with an error for an invalid operation.
    /// </summary>
    public bool MoveNext()
    {
        while (Has(1) && context.Is(_next, "OVERFLOW"u8))
        {
            if (!TryReadOverflow(_next + 1))
            {
                return false;
            }

            _next += 2;
        }

        if (_next == context.Count)
        {
            return false;
        }

        if (ParseAction() is not { } action)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        Action = action;
        Operand = 0;
        if (!TryReadField(_next + 1) || (action != BitFieldAction.Get && !TryReadOperand(_next + 3)))
        {
            return false;
        }

        _next += action == BitFieldAction.Get ? 3 : 4;
        return true;
    }

    private readonly bool Has(int arguments) => _next + arguments < context.Count;

    private readonly BitFieldAction? ParseAction() =>
        Has(2) && context.Is(_next, "GET"u8) ? BitFieldAction.Get
        : Has(3) && context.Is(_next, "SET"u8) ? BitFieldAction.Set
        : Has(3) && context.Is(_next, "INCRBY"u8) ? BitFieldAction.Add
        : null;

    private bool TryReadOverflow(int index)
    {
        BitOverflow? overflow =
            context.Is(index, "WRAP"u8) ? BitOverflow.Wrap
            : context.Is(index, "SAT"u8) ? BitOverflow.Saturate
            : context.Is(index, "FAIL"u8) ? BitOverflow.Fail
            : null;
        if (overflow is null)
        {
            context.Fail("ERR Invalid OVERFLOW type specified"u8);
        }

        Overflow = overflow ?? default;
        return overflow is not null;
    }

    /// <summary>Parses a field's type and offset, such as <c>i16 100</c> or <c>u8 #3</c>.</summary>
    private bool TryReadField(int index)
    {
        var type = context[index];
        var isSigned = type is [(byte)'i', ..];
        if (type is not [(byte)'i' or (byte)'u', .. var digits]
            || !IntegerText.TryParse(digits, out var bits)
            || bits < 1
            || bits > (isSigned ? 64 : 63))
        {
            context.Fail("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is."u8);
            return false;
        }

        if (!BitOffset.TryRead(context, index + 1, out var offset, fieldBits: (int)bits))
        {
            return false;
        }

        Field = new BitField(offset, (int)bits, isSigned);
        return true;
    }

    private bool TryReadOperand(int index)
    {
        var isRead = context.TryReadInteger(index, out var operand);
        Operand = operand;
        return isRead;
    }
}
