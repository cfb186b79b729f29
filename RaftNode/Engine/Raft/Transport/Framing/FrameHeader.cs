using System.Buffers.Binary;

namespace RaftNode.Raft.Transport.Framing;

/// <summary>Specifies the type of a frame. The numeric values are sent over the network, so they must not change.</summary>
internal enum FrameKind : byte
{
    /// <summary>The first handshake frame, in which the connecting node identifies itself and the node that it expects to reach.</summary>
    Hello = 1,

    /// <summary>The second handshake frame, in which the accepting node identifies itself and requests authentication.</summary>
    Challenge = 2,

    /// <summary>The third handshake frame, in which the connecting node proves that it knows the shared secret.</summary>
    Proof = 3,

    /// <summary>The last handshake frame, in which the accepting node proves that it knows the shared secret.</summary>
    Welcome = 4,

    /// <summary>A notice that the connection was rejected, with a reason for the peer to log.</summary>
    Refusal = 5,

    /// <summary>A keep-alive that also carries the sender's client ports.</summary>
    Ping = 6,

    /// <summary>A complete Raft message.</summary>
    Message = 7,

    /// <summary>The start of a message that is split into chunks. The payload is the total length of the message.</summary>
    PartsBegin = 8,

    /// <summary>The next chunk of a split message. Other frames can be sent between chunks.</summary>
    Part = 9,
}

/// <summary>
/// Represents the header of a frame. It includes a CRC-32C of the payload, because the TCP checksum is too weak to detect all corruption.
/// </summary>
/// <remarks>
/// All integers are little-endian, and both checksums are bitwise inverted. The format is:
/// <code>
/// length:u32 kind:u8 0:u8 check:u16 checksum:u32 payload[length]
/// </code>
/// The <c>check</c> field covers the preceding six bytes, so a corrupt length is detected before the receiver waits for the payload.
/// </remarks>
internal readonly record struct FrameHeader(FrameKind Kind, int Length, uint Checksum)
{
    public const int Bytes = 12;

    /// <summary>
    /// The maximum payload size of a frame, in bytes. Larger messages are split so that they don't block urgent messages. At 100 MB/s, a
    /// full frame takes less than a millisecond to send.
    /// </summary>
    public const int MaxPayloadBytes = 64 * 1024;

    private const int CheckedBytes = 6;

    public void Write(Span<byte> target)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, Length);
        target[4] = (byte)Kind;
        target[5] = 0;
        BinaryPrimitives.WriteUInt16LittleEndian(target[CheckedBytes..], ComputeCheck(target));
        BinaryPrimitives.WriteUInt32LittleEndian(target[8..], ~Checksum);
    }

    /// <summary>Parses a frame header and validates its header checksum and payload length.</summary>
    /// <exception cref="PeerProtocolException">The header is malformed.</exception>
    public static FrameHeader Read(ReadOnlySpan<byte> bytes)
    {
        if (BinaryPrimitives.ReadUInt16LittleEndian(bytes[CheckedBytes..]) != ComputeCheck(bytes) || bytes[5] != 0)
        {
            throw new PeerProtocolException("The frame header is invalid.");
        }

        var length = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        return length <= MaxPayloadBytes
            ? new FrameHeader((FrameKind)bytes[4], (int)length, ~BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]))
            : throw new PeerProtocolException($"The frame size of {length} bytes exceeds the limit of {MaxPayloadBytes}.");
    }

    private static ushort ComputeCheck(ReadOnlySpan<byte> header) => (ushort)~Crc32C.Append(0, header[..CheckedBytes]);
}
