using RaftNode.Raft.Transport.Codec;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>Represents the first frame of the peer handshake. Its random nonce prevents replay attacks.</summary>
/// <remarks>
/// All integers are little-endian. The format is:
/// <code>
/// "RaftNode" oldest:u16 newest:u16 from:u64 to:u64 instance[16] nonce[32] cluster:utf8
/// </code>
/// </remarks>
internal sealed record Hello(
    ushort OldestVersion, ushort NewestVersion, PeerIdentity From, ulong To, ReadOnlyMemory<byte> Nonce, ReadOnlyMemory<byte> Cluster)
{
    /// <summary>The length of a nonce in bytes, which matches the output size of HMAC-SHA256.</summary>
    public const int NonceBytes = 32;

    /// <summary>The maximum length of a cluster ID, in bytes. Generated IDs are half this length.</summary>
    public const int MaxClusterBytes = 64;

    /// <summary>The total size of the fixed-length fields that precede the cluster ID, in bytes.</summary>
    private const int FixedBytes = 8 + 2 + 2 + 8 + 8 + 16 + NonceBytes;

    private static ReadOnlySpan<byte> Magic => "RaftNode"u8;

    public byte[] Encode() => new MessageWriter()
        .Bytes(Magic).UInt16(OldestVersion).UInt16(NewestVersion).Id(From.Id).Id(To)
        .Bytes(From.Instance.ToByteArray()).Bytes(Nonce.Span).Bytes(Cluster.Span).Written.ToArray();

    /// <summary>Decodes a Hello frame. The nonce and cluster ID in the result reference the input buffer.</summary>
    /// <exception cref="PeerProtocolException">The data is malformed.</exception>
    public static Hello Decode(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length is <= FixedBytes or > FixedBytes + MaxClusterBytes || !bytes.Span.StartsWith(Magic))
        {
            throw new PeerProtocolException("The connecting client is not a Raft node.");
        }

        var reader = new MessageReader(bytes[Magic.Length..]);
        var (oldest, newest, from, to) = (reader.UInt16(), reader.UInt16(), reader.UInt64(), reader.UInt64());
        return from == 0
            ? throw new PeerProtocolException("The connecting node sent the invalid node ID 0.")
            : new Hello(oldest, newest, new PeerIdentity(from, reader.Instance()), to, reader.Take(NonceBytes), reader.TakeRest());
    }
}
