using System.Buffers.Binary;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>
/// The two ports of a member that serves clients both in clear text and by TLS; zero for any other member. The log has one of them.
/// </summary>
/// <remarks>Keep-alives carry them, and older members ignore that: <c>clear:u16 tls:u16</c> in little-endian, or nothing.</remarks>
internal readonly record struct ClientPorts(int Clear, int Tls)
{
    public const int Bytes = 2 * sizeof(ushort);

    /// <summary>Returns the port for a client. A logged port that is neither of the two is a mapped one, and stays.</summary>
    public int Choose(int logged, bool isEncrypted) => logged != Clear && logged != Tls ? logged : isEncrypted ? Tls : Clear;

    public byte[] Encode() => this == default ? [] : [(byte)Clear, (byte)(Clear >> 8), (byte)Tls, (byte)(Tls >> 8)];

    public static ClientPorts Decode(ReadOnlySpan<byte> bytes) => bytes.Length < Bytes
        ? default
        : new(BinaryPrimitives.ReadUInt16LittleEndian(bytes), BinaryPrimitives.ReadUInt16LittleEndian(bytes[sizeof(ushort)..]));
}
