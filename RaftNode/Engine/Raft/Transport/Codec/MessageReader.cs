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
        catch (FormatException problem)
        {
            throw new PeerProtocolException(problem.Message, problem);
        }
    }

    public byte Byte() => Take(sizeof(byte)).Span[0];

    public bool Flag() => Byte() switch
    {
        0 => false,
        1 => true,
        var value => throw new PeerProtocolException($"a message says {value} where it can say 0 or 1"),
    };

    public ushort UInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)).Span);

    public ulong UInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)).Span);

    public ulong Id() => UInt64() is not 0 and var id ? id : throw new PeerProtocolException("a message has the member id 0");

    /// <summary>Reads a nonnegative 64-bit integer, such as a term, an index or an offset.</summary>
    public long Number()
    {
        var number = BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long)).Span);
        return number >= 0 ? number : throw new PeerProtocolException($"a message says {number}, which is less than 0");
    }

    /// <summary>Reads an item count and verifies that the remaining data is long enough for that many items.</summary>
    /// <param name="smallestBytes">The minimum size of one item, in bytes.</param>
    public int Count(int smallestBytes)
    {
        var count = BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int)).Span);
        return count >= 0 && count <= _rest.Length / smallestBytes
            ? count
            : throw new PeerProtocolException($"a message of {_rest.Length} more bytes announces {count} of at least {smallestBytes}");
    }

    public Guid Instance() => new(Take(Unsafe.SizeOf<Guid>()).Span);

    public LogPosition Position() => new(Number(), Number());

    /// <summary>Reads the specified number of bytes without copying them.</summary>
    public ReadOnlyMemory<byte> Take(int count)
    {
        if (count > _rest.Length)
        {
            throw new PeerProtocolException("a message is cut off");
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
            throw new PeerProtocolException($"{_rest.Length} bytes follow a message");
        }
    }
}
