using System.Globalization;
using System.Text;
using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>Serializes a Lua value as JSON for <c>cjson.encode</c>.</summary>
internal readonly ref struct JsonEncoder(LuaCall call, JsonSettings settings)
{
    private const byte Delete = 127;

    private readonly LuaCall _call = call;
    private readonly List<byte> _result = [];

    public LuaString Encode(in LuaValue value)
    {
        Add(value, 0);
        return new LuaString([.. _result]);
    }

    private void Add(in LuaValue value, int depth)
    {
        _call.State.Step();
        switch (value.Type)
        {
            case LuaType.Nil:
                _result.AddRange("null"u8);
                break;
            case LuaType.UserData when value.IsNull:
                _result.AddRange("null"u8);
                break;
            case LuaType.Boolean:
                _result.AddRange(value.IsFalse ? "false"u8 : "true"u8);
                break;
            case LuaType.Number:
                AddNumber(value);
                break;
            case LuaType.String:
                AddText(value.As<LuaString>()!.Span);
                break;
            case LuaType.Table:
                AddTable(value.As<LuaTable>()!, depth + 1);
                break;
            default:
                throw Error(value, "type not supported");
        }

        if (_result.Count > LuaThread.MaxStringBytes)
        {
            throw _call.Error("string length overflow");
        }
    }

    private void AddTable(LuaTable table, int depth)
    {
        if (depth > settings.MaxEncodeDepth || !System.Runtime.CompilerServices.RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw _call.Error($"Cannot serialise, excessive nesting ({depth})");
        }

        var length = GetArrayLength(table);
        if (length <= 0)
        {
            AddObject(table, depth);
            return;
        }

        for (var i = 1; i <= length; i++)
        {
            _result.Add(i == 1 ? (byte)'[' : (byte)',');
            Add(table[i], depth);
        }

        _result.Add((byte)']');
    }

    private void AddObject(LuaTable table, int depth)
    {
        _result.Add((byte)'{');
        LuaValue key = default;
        var isFirst = true;
        while (table.Next(ref key, out var value) == true)
        {
            if (!isFirst)
            {
                _result.Add((byte)',');
            }

            isFirst = false;
            if (key.IsNumber)
            {
                _result.Add((byte)'"');
                AddNumber(key);
                _result.Add((byte)'"');
            }
            else
            {
                AddText((key.As<LuaString>() ?? throw Error(key, "table key must be a number or string")).Span);
            }

            _result.Add((byte)':');
            Add(value, depth);
        }

        _result.Add((byte)'}');
    }

    /// <summary>Returns the array length of a table, or -1 if the table must be encoded as an object.</summary>
    private int GetArrayLength(LuaTable table)
    {
        var (greatest, count) = (0.0, 0);
        LuaValue key = default;
        while (table.Next(ref key, out _) == true)
        {
            if (!key.IsNumber || key.Number < 1 || Math.Floor(key.Number) != key.Number)
            {
                return -1;
            }

            greatest = Math.Max(greatest, key.Number);
            count++;
        }

        if (settings.SparseRatio > 0 && greatest > (double)count * settings.SparseRatio && greatest > settings.SparseSafe)
        {
            return settings.ConvertsSparse ? -1 : throw Error(table, "excessively sparse array");
        }

        return (int)greatest;
    }

    private void AddNumber(in LuaValue value)
    {
        var number = value.Number;
        if (!double.IsFinite(number))
        {
            if (!settings.EncodesInvalid)
            {
                throw Error(value, "must not be NaN or Inf");
            }

            if (settings.EncodesInvalidAsNull)
            {
                _result.AddRange("null"u8);
                return;
            }
        }

        _result.AddRange(Encoding.ASCII.GetBytes(PrintfFormatter.General(number, settings.Digits, keepsZeros: false)));
    }

    private void AddText(ReadOnlySpan<byte> text)
    {
        _result.Add((byte)'"');
        foreach (var character in text)
        {
            var escaped = character switch
            {
                (byte)'"' => "\\\""u8,
                (byte)'\\' => "\\\\"u8,
                (byte)'/' => "\\/"u8,
                (byte)'\b' => "\\b"u8,
                (byte)'\t' => "\\t"u8,
                (byte)'\n' => "\\n"u8,
                (byte)'\f' => "\\f"u8,
                (byte)'\r' => "\\r"u8,
                _ => default,
            };
            if (!escaped.IsEmpty)
            {
                _result.AddRange(escaped);
            }
            else if (character is < (byte)' ' or Delete)
            {
                _result.AddRange(Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"\\u{character:x4}")));
            }
            else
            {
                _result.Add(character);
            }
        }

        _result.Add((byte)'"');
    }

    private LuaException Error(in LuaValue value, string reason) => _call.Error($"Cannot serialise {value.TypeName}: {reason}");
}
