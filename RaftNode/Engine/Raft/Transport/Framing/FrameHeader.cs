using System.Buffers.Binary;

namespace RaftNode.Raft.Transport.Framing;

/// <summary>The kind of a frame. The numbers stand on the wire and never change.</summary>
internal enum FrameKind : byte
{
    /// <summary>The dialer names itself and the member that it looks for.</summary>
    Hello = 1,

    /// <summary>The acceptor names itself, and asks for proof.</summary>
    Challenge = 2,

    /// <summary>The dialer proves that it knows the secret.</summary>
    Proof = 3,

    /// <summary>The acceptor proves the same. Messages follow.</summary>
    Welcome = 4,

    /// <summary>The reason why the connection is about to be closed, for the log of the other end.</summary>
    Refusal = 5,

    /// <summary>A keep-alive, with the sender's ports for clients.</summary>
    Ping = 6,

    /// <summary>A whole message.</summary>
    Message = 7,

    /// <summary>The length of a message that comes in parts; other frames may come between them.</summary>
    PartsBegin = 8,

    /// <summary>The next part of that message.</summary>
    Part = 9,
}

/// <summary>The header of a frame. Its checksum is the CRC-32C of the payload: TCP's own misses too much damage.</summary>
/// <remarks>
/// All numbers are little-endian, and both checksums are inverted:
/// <code>
/// length:u32 kind:u8 0:u8 check:u16 checksum:u32 payload[length]
/// </code>
/// The check is of the six bytes before it, so that a wrong length is found before so many bytes are waited for.
/// </remarks>
internal readonly record struct FrameHeader(FrameKind Kind, int Length, uint Checksum)
{
    public const int Bytes = 12;

    /// <summary>Other messages may go between two parts of a long one. At 100 MB/s a part takes less than a millisecond.</summary>
    public const int MaxPayloadBytes = 64 * 1024;

    private const int CheckedBytes = 6;

    public void Write(Span<byte> target)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, Length);
        target[4] = (byte)Kind;
        target[5] = 0;
        BinaryPrimitives.WriteUInt16LittleEndian(target[CheckedBytes..], CheckOf(target));
        BinaryPrimitives.WriteUInt32LittleEndian(target[8..], ~Checksum);
    }

    /// <summary>Reads a header, and verifies its check and its length.</summary>
    /// <exception cref="PeerProtocolException">The bytes are malformed.</exception>
    public static FrameHeader Read(ReadOnlySpan<byte> bytes)
    {
        if (BinaryPrimitives.ReadUInt16LittleEndian(bytes[CheckedBytes..]) != CheckOf(bytes) || bytes[5] != 0)
        {
            throw new PeerProtocolException("a frame does not begin as one");
        }

        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        return length <= MaxPayloadBytes
            ? new FrameHeader((FrameKind)bytes[4], (int)length, ~BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]))
            : throw new PeerProtocolException($"a frame has {length} bytes, more than {MaxPayloadBytes}");
    }

    private static ushort CheckOf(ReadOnlySpan<byte> header) => (ushort)~Crc32C.Append(0, header[..CheckedBytes]);
}
