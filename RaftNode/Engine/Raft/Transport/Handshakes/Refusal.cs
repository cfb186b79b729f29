using System.Buffers.Binary;
using System.Text;
using RaftNode.Raft.Transport.Codec;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>The reason why a connection is refused. The numbers stand on the wire and never change.</summary>
internal enum RefusalReason : ushort
{
    /// <summary>The two ends have no version of the protocol in common.</summary>
    Version = 1,

    /// <summary>The other end belongs to another cluster.</summary>
    Cluster = 2,

    /// <summary>The member that listens at the address is not the dialed one.</summary>
    Target = 3,

    /// <summary>The other end does not know the secret.</summary>
    Secret = 4,

    /// <summary>The other end is not, or not yet known to be, a member.</summary>
    Stranger = 5,

    /// <summary>The other end was a member once, and its id is never used again.</summary>
    Removed = 6,

    /// <summary>Another process with the same id is connected.</summary>
    Duplicate = 7,

    /// <summary>One end requires TLS, and the connection has none.</summary>
    ClearText = 10,
}

/// <summary>A refusal, for the logs of both ends. It is not authenticated, so nothing else may follow from it.</summary>
internal sealed record Refusal(RefusalReason Reason, string Text)
{
    /// <summary>The limit is above the length of all our texts. The rest of a longer text is left out.</summary>
    private const int MaxTextBytes = 512;

    /// <summary>Whether retries cannot help. Outdated members or addresses mend themselves.</summary>
    public bool IsLasting => Reason is not (RefusalReason.Stranger or RefusalReason.Target);

    /// <summary>Writes <c>reason:u16 text:utf8</c>.</summary>
    public byte[] Encode() => new MessageWriter().UInt16((ushort)Reason).Bytes(Encoding.UTF8.GetBytes(Text)).Written.ToArray();

    /// <summary>Reads a refusal. Control characters are replaced, since the text goes into the log.</summary>
    /// <exception cref="PeerProtocolException">The bytes are malformed.</exception>
    public static Refusal Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < sizeof(ushort))
        {
            throw new PeerProtocolException("a refusal is cut off");
        }

        var text = bytes[sizeof(ushort)..];
        var readable = Encoding.UTF8.GetString(text[..Math.Min(text.Length, MaxTextBytes)])
            .Select(character => char.IsControl(character) ? '?' : character);
        return new Refusal((RefusalReason)BinaryPrimitives.ReadUInt16LittleEndian(bytes), string.Concat(readable));
    }
}
