using RaftNode.Lua.Compiler;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Execution;

/// <summary>Implements the slow paths of the Lua operators, including type coercion and metamethods.</summary>
internal sealed partial class LuaThread
{
    /// <summary>The maximum length of an <c>__index</c> or <c>__newindex</c> chain.</summary>
    private const int MaxIndirections = 100;

    /// <summary>The maximum length of a Lua string in bytes, which matches the default limit for a Redis string.</summary>
    public const int MaxStringBytes = 512 << 20;

    /// <summary>Evaluates <c>container[key]</c>, invoking the <c>__index</c> metamethod if necessary.</summary>
    /// <param name="container">A table, or another value that supports indexing through a metamethod.</param>
    /// <param name="key">The key.</param>
    /// <param name="operand">The index of the instruction operand that holds the container, used in error messages.</param>
    public LuaValue Index(LuaValue container, in LuaValue key, int operand = -1)
    {
        for (var i = 0; i < MaxIndirections; i++)
        {
            var handler = state.GetMetamethod(container, Metamethods.Index);
            if (container.Is<LuaTable>(out var table))
            {
                var value = table.Get(key);
                if (!value.IsNil || handler.IsNil)
                {
                    return value;
                }
            }
            else if (handler.IsNil)
            {
                throw TypeError("index", container, operand);
            }

            if (handler.Is<LuaFunction>(out _))
            {
                return CallOne(handler, container, key);
            }

            (container, operand) = (handler, -1);
        }

        throw Error("loop in gettable");
    }

    /// <summary>Assigns to <c>container[key]</c>, invoking the <c>__newindex</c> metamethod if necessary.</summary>
    public void SetIndex(LuaValue container, in LuaValue key, in LuaValue value, int operand = -1)
    {
        for (var i = 0; i < MaxIndirections; i++)
        {
            var handler = state.GetMetamethod(container, Metamethods.NewIndex);
            if (container.Is<LuaTable>(out var table))
            {
                CheckWritable(table, key);
                ref var slot = ref table.Slot(key);
                if (!slot.IsNil || handler.IsNil)
                {
                    slot = value;
                    return;
                }
            }
            else if (handler.IsNil)
            {
                throw TypeError("index", container, operand);
            }

            if (handler.Is<LuaFunction>(out _))
            {
                CallOne(handler, container, key, value);
                return;
            }

            (container, operand) = (handler, -1);
        }

        throw Error("loop in settable");
    }

    /// <summary>Raises a Lua error if the table is read-only or the key is nil or NaN.</summary>
    public void CheckWritable(LuaTable table, in LuaValue key)
    {
        if (table.IsReadOnly)
        {
            throw Error("Attempt to modify a readonly table");
        }

        if (!IsKey(key))
        {
            throw Error(key.IsNil ? "table index is nil" : "table index is NaN");
        }
    }

    /// <summary>
    /// Returns whether two values are equal. Two distinct tables are compared by their <c>__eq</c> metamethod if they share one.
    /// </summary>
    public bool AreEqual(in LuaValue left, in LuaValue right)
    {
        if (left.RawEquals(right))
        {
            return true;
        }

        if (!left.Is<LuaTable>(out _) || !right.Is<LuaTable>(out _))
        {
            return false;
        }

        var handler = SharedHandler(left, right, Metamethods.Equal);
        return !handler.IsNil && !CallOne(handler, left, right).IsFalse;
    }

    /// <summary>Returns whether the first value is less than the second, using the Lua <c>&lt;</c> operator.</summary>
    public bool IsLess(in LuaValue left, in LuaValue right) => Compare(Operation.Less, left, right);

    /// <summary>Tries to convert a value to a number. Numeric strings are parsed.</summary>
    public static bool TryConvert(in LuaValue value, out double number)
    {
        number = value.Number;
        return value.IsNumber || (value.Is<LuaString>(out var text) && LuaNumbers.TryParse(text.Span, out number));
    }

    /// <summary>Converts a string or a number to a Lua string. Returns <see langword="null"/> for any other type.</summary>
    public static LuaString? ToLuaString(in LuaValue value) => value.IsNumber ? LuaNumbers.ToText(value.Number) : value.As<LuaString>();

    private bool Compare(Operation operation, in LuaValue left, in LuaValue right)
    {
        if (operation == Operation.Equal)
        {
            return AreEqual(left, right);
        }

        if (left.IsNumber && right.IsNumber)
        {
            return operation == Operation.Less ? left.Number < right.Number : left.Number <= right.Number;
        }

        if (left.Is<LuaString>(out var text) && right.Is<LuaString>(out var other))
        {
            var order = text.Span.SequenceCompareTo(other.Span);
            return operation == Operation.Less ? order < 0 : order <= 0;
        }

        if (left.Type == right.Type)
        {
            var handler = SharedHandler(left, right, operation == Operation.Less ? Metamethods.Less : Metamethods.LessOrEqual);
            if (!handler.IsNil)
            {
                return !CallOne(handler, left, right).IsFalse;
            }

            handler = operation == Operation.Less ? default : SharedHandler(left, right, Metamethods.Less);
            if (!handler.IsNil)
            {
                // Without an __le metamethod, a <= b is evaluated as not (b < a).
                return CallOne(handler, right, left).IsFalse;
            }
        }

        throw Error(left.Type == right.Type
            ? $"attempt to compare two {left.TypeName} values"
            : $"attempt to compare {left.TypeName} with {right.TypeName}");
    }

    /// <summary>Returns the comparison metamethod that both values share, or nil if their metamethods differ.</summary>
    private LuaValue SharedHandler(in LuaValue left, in LuaValue right, LuaString name)
    {
        var handler = state.GetMetamethod(left, name);
        return !handler.IsNil && handler.RawEquals(state.GetMetamethod(right, name)) ? handler : default;
    }

    private LuaValue Calculate(Operation operation, in LuaValue left, in LuaValue right)
    {
        var isLeftNumber = TryConvert(left, out var first);
        if (isLeftNumber && TryConvert(right, out var second))
        {
            return operation switch
            {
                Operation.Add => first + second,
                Operation.Subtract => first - second,
                Operation.Multiply => first * second,
                Operation.Divide => first / second,
                Operation.Modulo => first - (Math.Floor(first / second) * second),
                _ => Math.Pow(first, second),
            };
        }

        var handler = GetHandler(left, right, Metamethods.Arithmetic[operation - Operation.Add]);
        return !handler.IsNil ? CallOne(handler, left, right)
            : isLeftNumber ? throw TypeError("perform arithmetic on", right, 1)
            : throw TypeError("perform arithmetic on", left, 0);
    }

    private LuaValue Negate(in LuaValue value)
    {
        if (TryConvert(value, out var number))
        {
            return -number;
        }

        var handler = state.GetMetamethod(value, Metamethods.Minus);
        return handler.IsNil ? throw TypeError("perform arithmetic on", value, 0) : CallOne(handler, value, value);
    }

    private LuaValue GetLength(in LuaValue value) =>
        value.Is<LuaTable>(out var table) ? table.Length
        : value.Is<LuaString>(out var text) ? text.Length
        : throw TypeError("get length of", value, 0);

    /// <summary>Returns the named metamethod of the left operand, falling back to that of the right operand.</summary>
    private LuaValue GetHandler(in LuaValue left, in LuaValue right, LuaString name)
    {
        var handler = state.GetMetamethod(left, name);
        return handler.IsNil ? state.GetMetamethod(right, name) : handler;
    }

    /// <summary>Concatenates values from right to left. Adjacent strings and numbers are joined in a single copy.</summary>
    private LuaValue Concat(int first, int count)
    {
        while (count > 1)
        {
            var last = first + count - 1;
            if (ToLuaString(_stack[last]) is null || ToLuaString(_stack[last - 1]) is null)
            {
                _stack[last - 1] = ConcatByMetamethod(last - 1, last - 1 - first);
                count--;
                continue;
            }

            var texts = 2;
            while (texts < count && ToLuaString(_stack[last - texts]) is not null)
            {
                texts++;
            }

            count -= texts - 1;
            _stack[first + count - 1] = Join(first + count - 1, texts);
        }

        return _stack[first];
    }

    private LuaValue ConcatByMetamethod(int slot, int operand)
    {
        var (left, right) = (_stack[slot], _stack[slot + 1]);
        var handler = GetHandler(left, right, Metamethods.Concat);
        return !handler.IsNil ? CallOne(handler, left, right)
            : ToLuaString(left) is null ? throw TypeError("concatenate", left, operand)
            : throw TypeError("concatenate", right, operand + 1);
    }

    private LuaString Join(int first, int count)
    {
        var length = 0L;
        for (var i = 0; i < count; i++)
        {
            // Store the string back on the stack so that each number is converted only once.
            var text = ToLuaString(_stack[first + i])!;
            _stack[first + i] = text;
            length += text.Length;
        }

        if (length > MaxStringBytes)
        {
            throw Error("string length overflow");
        }

        state.Step((int)length);
        var bytes = new byte[length];
        var at = 0;
        for (var i = 0; i < count; i++)
        {
            var text = _stack[first + i].As<LuaString>()!;
            text.Span.CopyTo(bytes.AsSpan(at));
            at += text.Length;
        }

        return new LuaString(bytes);
    }
}
