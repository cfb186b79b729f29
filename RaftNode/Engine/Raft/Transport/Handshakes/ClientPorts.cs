using System.Buffers.Binary;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>
/// Contains the client ports of a node that accepts both plaintext and TLS clients. Both values are zero for any other node.
/// </summary>
/// <remarks>
/// The Raft membership stores only one client port, so keep-alives carry both as little-endian <c>clear:u16 tls:u16</c>.
/// </remarks>
internal readonly record struct ClientPorts(int Plaintext, int Tls)
{
    public const int Bytes = 2 * sizeof(ushort);

    /// <summary>
    /// Returns the plaintext or TLS port, depending on how the client is connected. If the port in the membership is neither of these, it
    /// is a mapped port and is returned unchanged.
    /// </summary>
    public int Choose(int logged, bool isEncrypted) => logged != Plaintext && logged != Tls ? logged : isEncrypted ? Tls : Plaintext;

    public byte[] Encode() => this == default ? [] : [(byte)Plaintext, (byte)(Plaintext >> 8), (byte)Tls, (byte)(Tls >> 8)];

    public static ClientPorts Decode(ReadOnlySpan<byte> bytes) => bytes.Length < Bytes
        ? default
        : new(BinaryPrimitives.ReadUInt16LittleEndian(bytes), BinaryPrimitives.ReadUInt16LittleEndian(bytes[sizeof(ushort)..]));
}
