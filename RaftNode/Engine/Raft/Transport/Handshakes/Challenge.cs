using RaftNode.Raft.Transport.Codec;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>The answer to a <see cref="Hello"/>, with the negotiated protocol version and a random nonce of its own.</summary>
/// <remarks>All numbers are little-endian: <c>version:u16 from:u64 instance[16] nonce[32]</c>.</remarks>
internal sealed record Challenge(ushort Version, PeerIdentity From, ReadOnlyMemory<byte> Nonce)
{
    private const int Bytes = 2 + 8 + 16 + Hello.NonceBytes;

    public byte[] Encode() =>
        new MessageWriter().UInt16(Version).Id(From.Id).Bytes(From.Instance.ToByteArray()).Bytes(Nonce.Span).Written.ToArray();

    /// <summary>Reads a Challenge. Its nonce points into the given memory.</summary>
    /// <exception cref="PeerProtocolException">The bytes are malformed.</exception>
    public static Challenge Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessageReader(bytes);
        return bytes.Length == Bytes
            ? new Challenge(reader.UInt16(), new PeerIdentity(reader.UInt64(), reader.Instance()), reader.TakeRest())
            : throw new PeerProtocolException("the listening program is no member of a cluster");
    }
}
