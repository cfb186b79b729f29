using System.Buffers.Binary;

namespace RaftNode.Transport.Handshakes;

/// <summary>The first frame of a connection. Its random nonce keeps the proofs of earlier connections from being replayed.</summary>
/// <remarks>
/// All numbers are little-endian:
/// <code>
/// "RaftNode" oldest:u16 newest:u16 from:u64 to:u64 instance[16] nonce[32] cluster:utf8
/// </code>
/// </remarks>
internal sealed record Hello(
    ushort OldestVersion, ushort NewestVersion, PeerIdentity From, ulong To, ReadOnlyMemory<byte> Nonce, ReadOnlyMemory<byte> Cluster)
{
    /// <summary>The length of a nonce, that of what it is mixed into.</summary>
    public const int NonceBytes = 32;

    private const int OldestAt = 8;
    private const int NewestAt = OldestAt + 2;
    private const int FromAt = NewestAt + 2;
    private const int ToAt = FromAt + 8;
    private const int InstanceAt = ToAt + 8;
    private const int NonceAt = InstanceAt + 16;
    private const int ClusterAt = NonceAt + NonceBytes;

    private static ReadOnlySpan<byte> Magic => "RaftNode"u8;

    public byte[] Encode()
    {
        var bytes = new byte[ClusterAt + Cluster.Length];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(OldestAt), OldestVersion);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(NewestAt), NewestVersion);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(FromAt), From.Id);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(ToAt), To);
        From.Instance.TryWriteBytes(bytes.AsSpan(InstanceAt));
        Nonce.Span.CopyTo(bytes.AsSpan(NonceAt));
        Cluster.Span.CopyTo(bytes.AsSpan(ClusterAt));
        return bytes;
    }

    /// <summary>Reads a Hello.</summary>
    /// <exception cref="PeerProtocolException">The bytes are malformed.</exception>
    public static Hello Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length <= ClusterAt || bytes.Length > ClusterAt + HandshakeSelf.MaxClusterBytes || !bytes.StartsWith(Magic))
        {
            throw new PeerProtocolException("the connecting program is no member of a cluster");
        }

        var from = BinaryPrimitives.ReadUInt64LittleEndian(bytes[FromAt..]);
        return from == 0
            ? throw new PeerProtocolException("the connecting program has no id")
            : new Hello(
                BinaryPrimitives.ReadUInt16LittleEndian(bytes[OldestAt..]),
                BinaryPrimitives.ReadUInt16LittleEndian(bytes[NewestAt..]),
                new PeerIdentity(from, new Guid(bytes.Slice(InstanceAt, 16))),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[ToAt..]),
                bytes.Slice(NonceAt, NonceBytes).ToArray(),
                bytes[ClusterAt..].ToArray());
    }
}
