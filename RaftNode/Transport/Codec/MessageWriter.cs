using System.Buffers;
using System.Buffers.Binary;
using RaftNode.Raft.Log;
using RaftNode.Raft.Messages;

namespace RaftNode.Transport.Codec;

/// <summary>Writes the head of a message; all numbers are little-endian.</summary>
internal sealed class MessageWriter
{
    /// <summary>Longer than the head of every message but those of many entries or members.</summary>
    private const int FirstBytes = 96;

    private readonly ArrayBufferWriter<byte> _bytes = new(FirstBytes);

    /// <summary>Begins with what all messages have: <c>kind:u8 from:u64 to:u64 term:i64</c>.</summary>
    public MessageWriter(MessageKind kind, RaftMessage message)
    {
        Byte((byte)kind);
        Id(message.From);
        Id(message.To);
        Number(message.Term);
    }

    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    public void Byte(byte value) => Room(sizeof(byte))[0] = value;

    public void Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    public void Id(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Room(sizeof(ulong)), value);

    public void Number(long value) => BinaryPrimitives.WriteInt64LittleEndian(Room(sizeof(long)), value);

    public void Count(int value) => BinaryPrimitives.WriteInt32LittleEndian(Room(sizeof(int)), value);

    public void Position(LogPosition value)
    {
        Number(value.Term);
        Number(value.Index);
    }

    public void Bytes(ReadOnlySpan<byte> value)
    {
        Count(value.Length);
        value.CopyTo(Room(value.Length));
    }

    private Span<byte> Room(int count)
    {
        var room = _bytes.GetSpan(count)[..count];
        _bytes.Advance(count);
        return room;
    }
}
