using System.Buffers.Binary;
using System.Text;
using RaftNode.Raft.Transport.Codec;

namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>Specifies why a peer connection was rejected. The numeric values are sent over the network, so they must not change.</summary>
internal enum RejectionReason : ushort
{
    /// <summary>The nodes have no protocol version in common.</summary>
    Version = 1,

    /// <summary>The peer belongs to a different cluster.</summary>
    Cluster = 2,

    /// <summary>The node at the dialed address has a different ID than expected.</summary>
    Target = 3,

    /// <summary>The peer doesn't know the shared secret.</summary>
    Secret = 4,

    /// <summary>The peer isn't in the membership that the rejecting node knows.</summary>
    Stranger = 5,

    /// <summary>The peer was removed from the group, and its ID can't be reused.</summary>
    Removed = 6,

    /// <summary>Another process is already using the same node ID.</summary>
    Duplicate = 7,

    /// <summary>One of the nodes requires TLS, but the connection is unencrypted.</summary>
    ClearText = 10,
}

/// <summary>
/// Describes why a peer connection was rejected. Rejections aren't authenticated, so they must be used only for diagnostics.
/// </summary>
internal sealed record PeerRejection(RejectionReason Reason, string Text)
{
    /// <summary>The maximum length of a received rejection message, in bytes. Longer messages are truncated.</summary>
    private const int MaxTextBytes = 512;

    private const string UpgradeAdvice = "Upgrade the node that runs the older release, and keep its data directory";

    /// <summary>
    /// Gets a value indicating whether the rejection is permanent. Rejections caused by an outdated membership or address are transient.
    /// </summary>
    public bool IsPermanent => Reason is not (RejectionReason.Stranger or RejectionReason.Target);

    /// <summary>Creates a <see cref="RejectionReason.Version"/> rejection that says what to do, unless the text already does.</summary>
    public static PeerRejection ForVersion(string text) =>
        new(RejectionReason.Version, text.EndsWith(UpgradeAdvice, StringComparison.Ordinal) ? text : $"{text}. {UpgradeAdvice}");

    /// <summary>Encodes the rejection as <c>reason:u16 text:utf8</c>.</summary>
    public byte[] Encode() => new MessageWriter().UInt16((ushort)Reason).Bytes(Encoding.UTF8.GetBytes(Text)).Written.ToArray();

    /// <summary>Decodes a rejection. Control characters in the text are replaced, because the text is written to the log.</summary>
    /// <exception cref="PeerProtocolException">The data is malformed.</exception>
    public static PeerRejection Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < sizeof(ushort))
        {
            throw new PeerProtocolException("The rejection frame is truncated.");
        }

        var text = bytes[sizeof(ushort)..];
        var readable = Encoding.UTF8.GetString(text[..Math.Min(text.Length, MaxTextBytes)])
            .Select(character => char.IsControl(character) ? '?' : character);
        var reason = (RejectionReason)BinaryPrimitives.ReadUInt16LittleEndian(bytes);
        return reason == RejectionReason.Version ? ForVersion(string.Concat(readable)) : new(reason, string.Concat(readable));
    }
}
