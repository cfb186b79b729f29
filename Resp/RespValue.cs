using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;

namespace RedisLib.Resp;

/// <summary>Represents an immutable RESP value, either a scalar or an aggregate. The underlying arrays are not copied.</summary>
public readonly struct RespValue
{
    private readonly object? _content;
    private readonly long _number;

    private RespValue(RespType type, object? content, long number = 0)
    {
        Type = type;
        _content = content;
        _number = number;
    }

    /// <summary>Gets the null value, encoded as <c>_</c> in RESP3 and <c>$-1</c> in RESP2.</summary>
    public static RespValue Null => default;

    /// <summary>Gets the null array, encoded as <c>_</c> in RESP3 and <c>*-1</c> in RESP2.</summary>
    internal static RespValue NullArray => new(RespType.Null, null, 1);

    /// <summary>Gets the RESP type of the value.</summary>
    public RespType Type { get; }

    /// <summary>Gets a value indicating whether this is a null, which includes the null array of RESP2.</summary>
    public bool IsNull => Type == RespType.Null;

    /// <summary>Gets a value indicating whether this is a simple error or a bulk error.</summary>
    public bool IsError => Type is RespType.Error or RespType.BulkError;

    /// <summary>Gets a value indicating whether this is an array, map, set or push message.</summary>
    public bool IsAggregate => Type is RespType.Array or RespType.Map or RespType.Set or RespType.Push;

    /// <summary>Gets the error prefix, such as <c>ERR</c> or <c>MOVED</c>, or an empty string if the value is not an error.</summary>
    public string ErrorCode
    {
        get
        {
            if (!IsError)
            {
                return "";
            }

            var text = Content;
            var space = text.IndexOf((byte)' ');
            return Encoding.UTF8.GetString(space < 0 ? text : text[..space]);
        }
    }

    /// <summary>Gets a value indicating whether this is <see cref="NullArray"/>. The distinction matters only when writing RESP2.</summary>
    internal bool IsNullArray => IsNull && _number == 1;

    /// <summary>
    /// Gets the bytes of a string value without copying them. For a verbatim string, this includes the format prefix, such as <c>txt:</c>.
    /// </summary>
    internal ReadOnlySpan<byte> Content => _content is byte[] bytes ? bytes : throw WrongType("bytes");

    /// <summary>Creates a simple string.</summary>
    public static RespValue SimpleString(string text) => new(RespType.SimpleString, Encoding.UTF8.GetBytes(text));

    /// <summary>Creates a simple error. The first word of <paramref name="text"/> is the error code.</summary>
    public static RespValue Error(string text) => new(RespType.Error, Encoding.UTF8.GetBytes(text));

    /// <summary>Creates an integer value.</summary>
    public static RespValue Integer(long number) => new(RespType.Integer, null, number);

    /// <summary>Creates a bulk string from text, encoded as UTF-8.</summary>
    public static RespValue BulkString(string text) => new(RespType.BulkString, Encoding.UTF8.GetBytes(text));

    /// <summary>Creates a bulk string that wraps the specified array without copying it.</summary>
    public static RespValue BulkString(byte[] bytes) => new(RespType.BulkString, bytes);

    /// <summary>Creates a Boolean value.</summary>
    public static RespValue Boolean(bool value) => new(RespType.Boolean, null, value ? 1 : 0);

    /// <summary>Creates a double value.</summary>
    public static RespValue Double(double number) => new(RespType.Double, null, BitConverter.DoubleToInt64Bits(number));

    /// <summary>Creates a simple string, bulk string, verbatim string (<c>txt:...</c>), big number or error from raw bytes.</summary>
    /// <exception cref="ArgumentException"><paramref name="type"/> is not one of these types.</exception>
    internal static RespValue FromBytes(RespType type, byte[] bytes) => type
        is RespType.SimpleString or RespType.Error or RespType.BulkString
        or RespType.BigNumber or RespType.BulkError or RespType.VerbatimString
        ? new(type, bytes)
        : throw new ArgumentException($"A value of type {type} can't be created from bytes.", nameof(type));

    /// <summary>
    /// Creates an aggregate that wraps the specified array without copying it. For a map, the items are alternating keys and values.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// <paramref name="type"/> is not an aggregate type, or a map has an odd number of items.
    /// </exception>
    public static RespValue Aggregate(RespType type, params RespValue[] items)
    {
        ArgumentNullException.ThrowIfNull(items);
        var value = new RespValue(type, items);
        return value.IsAggregate && (type != RespType.Map || items.Length % 2 == 0)
            ? value
            : throw new ArgumentException($"A value of type {type} can't be created from {items.Length} items.", nameof(type));
    }

    /// <summary>
    /// Converts the value to a string. Bytes are decoded as UTF-8, numbers are formatted as in RESP, and the format prefix of a verbatim
    /// string is removed.
    /// </summary>
    /// <exception cref="InvalidCastException">The value is an aggregate or null.</exception>
    public string AsString() => Type switch
    {
        RespType.Integer => _number.ToString(CultureInfo.InvariantCulture),
        RespType.Boolean => _number == 1 ? "true" : "false",
        RespType.Double => RespNumbers.Format(BitConverter.Int64BitsToDouble(_number)),
        RespType.VerbatimString => Encoding.UTF8.GetString(Content[VerbatimPrefixLength..]),
        _ when _content is byte[] bytes => Encoding.UTF8.GetString(bytes),
        _ => throw WrongType("a string"),
    };

    /// <summary>
    /// Converts the value to a byte array. Strings are returned without copying, except for verbatim strings, and numbers are returned as
    /// text.
    /// </summary>
    /// <exception cref="InvalidCastException">The value is an aggregate or null.</exception>
    public byte[] AsBytes() => Type switch
    {
        RespType.VerbatimString => Content[VerbatimPrefixLength..].ToArray(),
        _ when _content is byte[] bytes => bytes,
        _ => Encoding.UTF8.GetBytes(AsString()),
    };

    /// <summary>Converts an integer, a Boolean or a numeric string to a 64-bit integer.</summary>
    /// <exception cref="InvalidCastException">The value can't be converted to an integer.</exception>
    public long AsInt64() => Type switch
    {
        RespType.Integer or RespType.Boolean => _number,
        _ when _content is byte[] bytes && !IsError && Utf8Parser.TryParse(bytes, out long number, out var used)
            && used == bytes.Length => number,
        _ => throw WrongType("an integer"),
    };

    /// <summary>Converts a number or a numeric string, including <c>inf</c>, <c>-inf</c> and <c>nan</c>, to a double.</summary>
    /// <exception cref="InvalidCastException">The value is not numeric.</exception>
    public double AsDouble() => Type switch
    {
        RespType.Double => BitConverter.Int64BitsToDouble(_number),
        RespType.Integer => _number,
        _ when _content is byte[] bytes && !IsError && RespNumbers.TryParse(bytes, out double number) => number,
        _ => throw WrongType("a double"),
    };

    /// <summary>Converts a RESP3 Boolean, or the integer 0 or 1 used in RESP2, to a <see cref="bool"/>.</summary>
    /// <exception cref="InvalidCastException">The value is not a Boolean, 0 or 1.</exception>
    public bool AsBoolean() => Type is RespType.Boolean or RespType.Integer && _number is 0 or 1
        ? _number == 1
        : throw WrongType("a Boolean");

    /// <summary>
    /// Returns the elements of an aggregate, or an empty list for null. A map is returned as alternating keys and values.
    /// </summary>
    /// <exception cref="InvalidCastException">The value is a scalar.</exception>
    public IReadOnlyList<RespValue> AsArray() => _content as RespValue[] ?? (IsNull ? [] : throw WrongType("an array"));

    /// <summary>Converts a RESP3 map, or a RESP2 array of alternating keys and values, to a dictionary.</summary>
    /// <exception cref="InvalidCastException">The value is a scalar or has an odd number of elements.</exception>
    public IReadOnlyDictionary<string, RespValue> AsMap()
    {
        var items = AsArray();
        if (items.Count % 2 != 0)
        {
            throw WrongType("a map");
        }

        var map = new Dictionary<string, RespValue>(items.Count / 2, StringComparer.Ordinal);
        for (var i = 0; i < items.Count; i += 2)
        {
            map[items[i].AsString()] = items[i + 1];
        }

        return map;
    }

    /// <summary>Returns a human-readable representation of the value, with aggregates enclosed in brackets.</summary>
    public override string ToString() => Type switch
    {
        RespType.Null => "(nil)",
        _ when IsAggregate => $"[{string.Join(", ", AsArray())}]",
        _ => AsString(),
    };

    /// <summary>The length of a verbatim string's format prefix, such as <c>txt:</c>.</summary>
    internal const int VerbatimPrefixLength = 4;

    [SuppressMessage("Usage", "CA2201:Do not raise reserved exception types", Justification = "Reports a failed type conversion.")]
    private InvalidCastException WrongType(string expected)
    {
        var actual = IsError ? $"the error '{Encoding.UTF8.GetString(Content)}'" : $"of type {Type}";
        return new InvalidCastException($"The reply is {actual}, not {expected}.");
    }
}
