using RaftNode.Lua.Execution;
using RaftNode.Lua.Values;

namespace RaftNode.Lua.Libraries;

/// <summary>
/// Implements the Lua <c>cjson</c> library. See https://redis.io/docs/latest/develop/programmability/lua-api/#cjson-library.
/// </summary>
internal static class JsonLibrary
{
    /// <summary>The maximum number of significant digits in an encoded number, which is limited by the precision of a double.</summary>
    private const int MaxDigits = 16;

    public static void AddTo(LuaState state) => state.Globals[LuaString.Of("cjson"u8)] = Create();

    private static LuaTable Create()
    {
        var library = new LuaTable();
        var settings = new JsonSettings();
        library.Add("encode", (in call) =>
        {
            CheckCount(call, 1, 1);
            return call.Return(new JsonEncoder(call, settings).Encode(call[0]));
        });
        library.Add("decode", (in call) =>
        {
            CheckCount(call, 1, 1);
            return call.Return(new JsonDecoder(call, settings, call.Text(0)).Decode());
        });
        library.Add("encode_sparse_array", (in call) =>
        {
            CheckCount(call, 0, 3);
            settings.ConvertsSparse = Flag(call, 0, settings.ConvertsSparse);
            settings.SparseRatio = Number(call, 1, settings.SparseRatio, 0, int.MaxValue);
            settings.SparseSafe = Number(call, 2, settings.SparseSafe, 0, int.MaxValue);
            return call.Return(settings.ConvertsSparse) + call.Return(settings.SparseRatio) + call.Return(settings.SparseSafe);
        });
        library.Add(
            "encode_max_depth",
            (in call) => call.Return(settings.MaxEncodeDepth = Number(call, 0, settings.MaxEncodeDepth, 1, int.MaxValue)));
        library.Add(
            "decode_max_depth",
            (in call) => call.Return(settings.MaxDecodeDepth = Number(call, 0, settings.MaxDecodeDepth, 1, int.MaxValue)));
        library.Add("encode_number_precision", (in call) => call.Return(settings.Digits = Number(call, 0, settings.Digits, 1, MaxDigits)));
        library.Add("encode_keep_buffer", (in call) => call.Return(settings.KeepsBuffer = Flag(call, 0, settings.KeepsBuffer)));
        library.Add("encode_invalid_numbers", (in call) =>
        {
            if (call[0].As<LuaString>() is { } word && word.Span.SequenceEqual("null"u8))
            {
                (settings.EncodesInvalid, settings.EncodesInvalidAsNull) = (true, true);
            }
            else if (!call[0].IsNil)
            {
                (settings.EncodesInvalid, settings.EncodesInvalidAsNull) = (Flag(call, 0, false), false);
            }

            return call.Return(settings.EncodesInvalidAsNull ? LuaString.Of("null"u8) : settings.EncodesInvalid);
        });
        library.Add("decode_invalid_numbers", (in call) => call.Return(settings.DecodesInvalid = Flag(call, 0, settings.DecodesInvalid)));
        library.Add("new", static (in call) => call.Return(Create()));
        library[LuaString.Of("null"u8)] = LuaValue.Null;
        library[LuaString.Of("_NAME"u8)] = LuaString.Of("cjson"u8);
        library[LuaString.Of("_VERSION"u8)] = LuaString.Of("2.1.0"u8);
        return library;
    }

    private static void CheckCount(in LuaCall call, int min, int max)
    {
        if (call.Count < min || call.Count > max)
        {
            throw call.ArgumentError(Math.Min(call.Count, max), max == 1 ? "expected 1 argument" : "found too many arguments");
        }
    }

    private static bool Flag(in LuaCall call, int index, bool current)
    {
        var value = call[index];
        return value.IsNil ? current : value.Type == LuaType.Boolean ? !value.IsFalse : call.Text(index).ToString() switch
        {
            "on" => true,
            "off" => false,
            var other => throw call.ArgumentError(index, $"invalid option '{other}'"),
        };
    }

    private static int Number(in LuaCall call, int index, int current, int min, int max)
    {
        if (call[index].IsNil)
        {
            return current;
        }

        var number = call.Integer(index);
        return number >= min && number <= max
            ? (int)number
            : throw call.ArgumentError(index, $"expected integer between {min} and {max}");
    }
}

/// <summary>Holds the <c>cjson</c> settings. Changes that a script makes last for the lifetime of the Lua state.</summary>
internal sealed class JsonSettings
{
    public bool ConvertsSparse { get; set; }

    /// <summary>
    /// Gets or sets the ratio of the highest index to the element count above which an array is considered excessively sparse.
    /// </summary>
    public int SparseRatio { get; set; } = 2;

    /// <summary>Gets or sets the highest index up to which an array is never considered excessively sparse.</summary>
    public int SparseSafe { get; set; } = 10;

    public int MaxEncodeDepth { get; set; } = 1000;

    public int MaxDecodeDepth { get; set; } = 1000;

    public int Digits { get; set; } = 14;

    public bool KeepsBuffer { get; set; } = true;

    public bool EncodesInvalid { get; set; }

    public bool EncodesInvalidAsNull { get; set; }

    public bool DecodesInvalid { get; set; } = true;
}
