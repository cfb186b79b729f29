using System.Buffers.Binary;

namespace RaftNode.Transport.Handshakes;

/// <summary>The answer to a <see cref="Hello"/>, with the negotiated protocol version and a random nonce of its own.</summary>
/// <remarks>All numbers are little-endian: <c>version:u16 from:u64 instance[16] nonce[32]</c>.</remarks>
internal sealed record Challenge(ushort Version, PeerIdentity From, ReadOnlyMemory<byte> Nonce)
{
    private const int FromAt = 2;
    private const int InstanceAt = FromAt + 8;
    private const int NonceAt = InstanceAt + 16;
    private const int Bytes = NonceAt + Hello.NonceBytes;

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, Version);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(FromAt), From.Id);
        From.Instance.TryWriteBytes(bytes.AsSpan(InstanceAt));
        Nonce.Span.CopyTo(bytes.AsSpan(NonceAt));
        return bytes;
    }

    /// <summary>Reads a Challenge.</summary>
    /// <exception cref="PeerProtocolException">The bytes are malformed.</exception>
    public static Challenge Decode(ReadOnlySpan<byte> bytes) => bytes.Length == Bytes
        ? new Challenge(
            BinaryPrimitives.ReadUInt16LittleEndian(bytes),
            new PeerIdentity(BinaryPrimitives.ReadUInt64LittleEndian(bytes[FromAt..]), new Guid(bytes.Slice(InstanceAt, 16))),
            bytes.Slice(NonceAt, Hello.NonceBytes).ToArray())
        : throw new PeerProtocolException("the listening program is no member of a cluster");
}
