using System.Buffers.Binary;
using RaftNode.Store.Numbers;

namespace RaftNode.Persistence.Rdb;

/// <summary>Writes RDB primitives such as lengths, strings, and numbers.</summary>
/// <param name="target">The buffer to write to.</param>
/// <param name="compresses">Whether to mark long strings for compression (<c>rdbcompression</c>).</param>
internal sealed class RdbWriter(RdbBuffer target, bool compresses)
{
    /// <summary>The maximum length of a string that is considered too short to compress.</summary>
    private const int MaxPlainBytes = 20;

    /// <summary>The maximum length of a 32-bit integer as text (<c>-2147483648</c>).</summary>
    private const int MaxInt32Bytes = 11;

    private const int Bits14Values = 1 << 14;
    private const byte EncodedMark = RdbLength.Encoded << 6;

    /// <summary>Gets or sets the buffer to write to. The buffer can be replaced between writes.</summary>
    public RdbBuffer Target { get; set; } = target;

    /// <summary>Gets the newest RDB version whose types may be written. State that this version can't represent is omitted.</summary>
    public int Version { get; init; } = RdbFormat.LatestRedisVersion;

    public void WriteByte(byte value)
    {
        Target.Reserve(1)[0] = value;
        Target.Advance(1);
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Target.Reserve(bytes.Length));
        Target.Advance(bytes.Length);
    }

    public void WriteOpcode(RdbOpcode opcode) => WriteByte((byte)opcode);

    /// <summary>
    /// Writes a length. A negative value is written as an unsigned 64-bit integer so that the rest of the file remains readable.
    /// </summary>
    public void WriteLength(long length) => WriteLength(unchecked((ulong)length));

    /// <summary>Writes an unsigned 64-bit integer using the RDB length encoding.</summary>
    public void WriteLength(ulong number)
    {
        var room = Target.Reserve(RdbLength.MaxBytes);
        switch (number)
        {
            case < 1 << 6:
                room[0] = (byte)number;
                Target.Advance(1);
                break;
            case < Bits14Values:
                room[0] = (byte)((RdbLength.Bits14 << 6) | (int)(number >> 8));
                room[1] = (byte)number;
                Target.Advance(2);
                break;
            case <= uint.MaxValue:
                room[0] = RdbLength.Bits32;
                BinaryPrimitives.WriteUInt32BigEndian(room[1..], (uint)number);
                Target.Advance(5);
                break;
            default:
                room[0] = RdbLength.Bits64;
                BinaryPrimitives.WriteUInt64BigEndian(room[1..], number);
                Target.Advance(RdbLength.MaxBytes);
                break;
        }
    }

    /// <summary>
    /// Writes a string, using the integer encoding if possible. A long string is marked for compression if compression is enabled.
    /// </summary>
    public void WriteString(ReadOnlySpan<byte> value)
    {
        if (value.Length <= MaxInt32Bytes && IntegerText.TryParse(value, out var number) && TryWriteNumber(number))
        {
            return;
        }

        var start = Target.Count;
        WriteLength(value.Length);
        var content = Target.Count;
        Write(value);
        if (compresses && value.Length > MaxPlainBytes)
        {
            Target.MarkString(start, content);
        }
    }

    /// <summary>Writes an integer as an RDB string.</summary>
    public void WriteNumber(long number)
    {
        if (TryWriteNumber(number))
        {
            return;
        }

        Span<byte> text = stackalloc byte[IntegerText.MaxBytes];
        System.Buffers.Text.Utf8Formatter.TryFormat(number, text, out var length);
        WriteLength(length);
        Write(text[..length]);
    }

    public void WriteDouble(double value)
    {
        BinaryPrimitives.WriteDoubleLittleEndian(Target.Reserve(sizeof(double)), value);
        Target.Advance(sizeof(double));
    }

    public void WriteInt64(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(Target.Reserve(sizeof(long)), value);
        Target.Advance(sizeof(long));
    }

    private bool TryWriteNumber(long number)
    {
        var room = Target.Reserve(1 + sizeof(int));
        switch (number)
        {
            case >= sbyte.MinValue and <= sbyte.MaxValue:
                room[0] = EncodedMark | (int)RdbStringEncoding.Int8;
                room[1] = (byte)number;
                Target.Advance(1 + sizeof(sbyte));
                return true;
            case >= short.MinValue and <= short.MaxValue:
                room[0] = EncodedMark | (int)RdbStringEncoding.Int16;
                BinaryPrimitives.WriteInt16LittleEndian(room[1..], (short)number);
                Target.Advance(1 + sizeof(short));
                return true;
            case >= int.MinValue and <= int.MaxValue:
                room[0] = EncodedMark | (int)RdbStringEncoding.Int32;
                BinaryPrimitives.WriteInt32LittleEndian(room[1..], (int)number);
                Target.Advance(1 + sizeof(int));
                return true;
            default:
                return false;
        }
    }
}
