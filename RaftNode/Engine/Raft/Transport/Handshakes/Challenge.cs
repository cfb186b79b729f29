using RaftNode.Raft.Transport.Codec;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>
/// Represents the reply to a <see cref="Hello"/>. It contains the negotiated protocol version and the accepting node's identity and random
/// nonce.
/// </summary>
/// <remarks>The format is <c>version:u16 from:u64 instance[16] nonce[32]</c>. All integers are little-endian.</remarks>
internal sealed record Challenge(ushort Version, PeerIdentity From, ReadOnlyMemory<byte> Nonce)
{
    private const int Bytes = 2 + 8 + 16 + Hello.NonceBytes;

    public byte[] Encode() =>
        new MessageWriter().UInt16(Version).Id(From.Id).Bytes(From.Instance.ToByteArray()).Bytes(Nonce.Span).Written.ToArray();

    /// <summary>Decodes a challenge. The nonce in the result references the input buffer.</summary>
    /// <exception cref="PeerProtocolException">The data is malformed.</exception>
    public static Challenge Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new MessageReader(bytes);
        return bytes.Length == Bytes
            ? new Challenge(reader.UInt16(), new PeerIdentity(reader.UInt64(), reader.Instance()), reader.TakeRest())
            : throw new PeerProtocolException("The remote server is not a Raft node.");
    }
}
