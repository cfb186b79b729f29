using System.Buffers;
using System.Text;
using RedisLib.Resp;

namespace RedisLib;

/// <summary>
/// Represents a command argument: a string (sent as UTF-8), a byte sequence, or a number (formatted with the invariant culture).
/// </summary>
public readonly struct RedisArgument
{
    private readonly ReadOnlyMemory<byte> _bytes;

    /// <summary>The argument's value if it is a string or a multi-segment <see cref="ReadOnlySequence{T}"/> of bytes.</summary>
    private readonly object? _content;
    private readonly long _number;
    private readonly Kind _kind;

    private RedisArgument(Kind kind, long number, object? content = null, ReadOnlyMemory<byte> bytes = default)
    {
        _kind = kind;
        _number = number;
        _content = content;
        _bytes = bytes;
    }

    private enum Kind : byte
    {
        Bytes,
        Sequence,
        Text,
        Integer,
        Double,
    }

    /// <summary>Converts a string to an argument that is sent as UTF-8.</summary>
    public static implicit operator RedisArgument(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return new(Kind.Text, 0, text);
    }

    /// <summary>Converts a byte array to a binary argument.</summary>
    public static implicit operator RedisArgument(byte[] bytes)
    {
        ArgumentNullException.ThrowIfNull(bytes);
        return new(Kind.Bytes, 0, bytes: bytes);
    }

    /// <summary>Converts a region of memory to a binary argument.</summary>
    public static implicit operator RedisArgument(ReadOnlyMemory<byte> bytes) => new(Kind.Bytes, 0, bytes: bytes);

    /// <summary>Converts a byte sequence with one or more segments to a binary argument.</summary>
    public static implicit operator RedisArgument(ReadOnlySequence<byte> bytes) =>
        bytes.IsSingleSegment ? new(Kind.Bytes, 0, bytes: bytes.First) : new(Kind.Sequence, 0, bytes);

    /// <summary>Converts a 32-bit integer to an argument that is sent as decimal text.</summary>
    public static implicit operator RedisArgument(int number) => new(Kind.Integer, number);

    /// <summary>Converts a 64-bit integer to an argument that is sent as decimal text.</summary>
    public static implicit operator RedisArgument(long number) => new(Kind.Integer, number);

    /// <summary>
    /// Converts a floating-point number to an argument that is sent in its shortest round-trippable form. Non-finite values are sent as
    /// <c>inf</c>, <c>-inf</c>, or <c>nan</c>.
    /// </summary>
    public static implicit operator RedisArgument(double number) => new(Kind.Double, BitConverter.DoubleToInt64Bits(number));

    /// <summary>Gets the encoded length of the argument, in bytes.</summary>
    internal int ByteCount => _kind switch
    {
        Kind.Bytes => _bytes.Length,
        Kind.Sequence => (int)Math.Min(int.MaxValue, Segments.Length),
        Kind.Text => Encoding.UTF8.GetByteCount(Text),
        Kind.Integer => RespNumbers.CountDigits(_number),
        _ => RespNumbers.Format(Double, stackalloc byte[RespNumbers.MaxLength]),
    };

    private string Text => (string)_content!;

    private ReadOnlySequence<byte> Segments => (ReadOnlySequence<byte>)_content!;

    private double Double => BitConverter.Int64BitsToDouble(_number);

    /// <summary>Writes the encoded argument to a buffer of <see cref="ByteCount"/> bytes.</summary>
    internal void Write(Span<byte> target)
    {
        switch (_kind)
        {
            case Kind.Bytes:
                _bytes.Span.CopyTo(target);
                break;
            case Kind.Sequence:
                Segments.CopyTo(target);
                break;
            case Kind.Text:
                _ = Encoding.UTF8.GetBytes(Text, target);
                break;
            case Kind.Integer:
                _ = RespNumbers.Format(_number, target);
                break;
            default:
                _ = RespNumbers.Format(Double, target);
                break;
        }
    }
}
