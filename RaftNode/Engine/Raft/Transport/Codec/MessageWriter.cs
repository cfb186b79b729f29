using System.Buffers;
using System.Numerics;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Transport.Codec;

/// <summary>
/// Writes the fields of a peer message in the format that <see cref="MessageReader"/> reads. All integers are little-endian.
/// </summary>
internal sealed class MessageWriter
{
    /// <summary>The initial buffer size, in bytes. It fits the header of any message that doesn't list many entries or nodes.</summary>
    private const int InitialCapacity = 96;

    private readonly ArrayBufferWriter<byte> _bytes = new(InitialCapacity);

    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    public MessageWriter Byte(byte value) => Integer(value);

    public MessageWriter Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    public MessageWriter UInt16(ushort value) => Integer(value);

    public MessageWriter Id(ulong value) => Integer(value);

    public MessageWriter Number(long value) => Integer(value);

    public MessageWriter Count(int value) => Integer(value);

    public MessageWriter Position(LogPosition value) => Number(value.Term).Number(value.Index);

    /// <summary>Writes a length-prefixed sequence of bytes.</summary>
    public MessageWriter LengthPrefixed(ReadOnlySpan<byte> value) => Count(value.Length).Bytes(value);

    public MessageWriter Bytes(ReadOnlySpan<byte> value)
    {
        _bytes.Write(value);
        return this;
    }

    private MessageWriter Integer<T>(T value)
        where T : IBinaryInteger<T>
    {
        // Avoid WriteLittleEndian, because it is a default interface method and would box the value.
        _ = value.TryWriteLittleEndian(_bytes.GetSpan(value.GetByteCount()), out var count);
        _bytes.Advance(count);
        return this;
    }
}
