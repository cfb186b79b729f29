using System.Buffers;

namespace RaftNode.Server.Features.Scripts;

/// <summary>The form of a loaded script in the log and the snapshots of a Raft group.</summary>
/// <remarks>
/// Older members split a shebang at spaces alone, and stop at an entry whose shebang they cannot read. A script with CR, tabs or quotes
/// there gets a mark in front. Older members then see no shebang, keep the text under another hash, and answer NOSCRIPT for it.
/// </remarks>
internal static class StoredScript
{
    /// <summary>No valid script begins with this character.</summary>
    private const byte Mark = (byte)'!';

    private static readonly SearchValues<byte> UnknownToOlder = SearchValues.Create("\r\t\v\f\"'"u8);

    public static byte[] Of(byte[] text) => Shebang.LineOf(text).ContainsAny(UnknownToOlder) ? [Mark, .. text] : text;

    public static byte[] TextOf(byte[] stored) => stored is [Mark, .. var text] ? text : stored;
}
