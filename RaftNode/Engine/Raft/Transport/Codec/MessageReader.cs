using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Transport.Codec;

/// <summary>Reads the fields of a peer message. Malformed input always results in a <see cref="PeerProtocolException"/>.</summary>
internal struct MessageReader(ReadOnlyMemory<byte> bytes)
{
    private ReadOnlyMemory<byte> _rest = bytes;

    public static MemberSet Members(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return MemberSetCodec.Decode(bytes);
        }
        catch (FormatException exception)
        {
            throw new PeerProtocolException(exception.Message, exception);
        }
    }

    public byte Byte() => Take(sizeof(byte)).Span[0];

    public bool Flag() => Byte() switch
    {
        0 => false,
        1 => true,
        var value => throw new PeerProtocolException($"The message contains the invalid Boolean value {value}."),
    };

    public ushort UInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)).Span);

    public ulong UInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)).Span);

    public ulong Id() => UInt64() is not 0 and var id ? id : throw new PeerProtocolException("The message contains the invalid node ID 0.");

    /// <summary>Reads a nonnegative 64-bit integer, such as a term, an index or an offset.</summary>
    public long Number()
    {
        var number = BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)).Span);
        return number >= 0 ? number : throw new PeerProtocolException($"The message contains the negative number {number}.");
    }

    /// <summary>Reads an item count and verifies that the remaining data is long enough for that many items.</summary>
    /// <param name="minItemBytes">The minimum size of one item, in bytes.</param>
    public int Count(int minItemBytes)
    {
        var count = BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)).Span);
        return count >= 0 && count <= _rest.Length / minItemBytes
            ? count
            : throw new PeerProtocolException($"The item count {count} is invalid for the remaining {_rest.Length} bytes of the message.");
    }

    public Guid Instance() => new(Take(Unsafe.SizeOf<Guid>()).Span);

    public LogPosition Position() => new(Number(), Number());

    /// <summary>Reads the specified number of bytes without copying them.</summary>
    public ReadOnlyMemory<byte> Take(int count)
    {
        if (count > _rest.Length)
        {
            throw new PeerProtocolException("The message is truncated.");
        }

        var taken = _rest[..count];
        _rest = _rest[count..];
        return taken;
    }

    public ReadOnlyMemory<byte> TakeRest() => Take(_rest.Length);

    /// <summary>Verifies that the entire message has been read.</summary>
    public readonly void End()
    {
        if (_rest.Length > 0)
        {
            throw new PeerProtocolException($"The message has {_rest.Length} unexpected trailing bytes.");
        }
    }
}
