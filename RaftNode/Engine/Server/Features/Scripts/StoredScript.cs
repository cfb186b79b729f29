using System.Buffers;

namespace RaftNode.Server.Features.Scripts;

/// <summary>Encodes and decodes a loaded script for storage in the Raft log and in snapshots.</summary>
/// <remarks>
/// Nodes that run older versions split a shebang only at spaces, and they stop at a log entry whose shebang they can't parse. A script
/// whose shebang contains CR, tabs or quotes is therefore prefixed with a marker. Older nodes then see no shebang, store the script under a
/// different hash and reply with NOSCRIPT when it is requested.
/// </remarks>
internal static class StoredScript
{
    /// <summary>
    /// The marker byte that is prefixed to a script whose shebang older versions can't parse. No valid script starts with this character.
    /// </summary>
    private const byte Marker = (byte)'!';

    private static readonly SearchValues<byte> UnsupportedByOlderVersions = SearchValues.Create("\r\t\v\f\"'"u8);

    public static byte[] Encode(byte[] text) => Shebang.GetLine(text).ContainsAny(UnsupportedByOlderVersions) ? [Marker, .. text] : text;

    public static byte[] Decode(byte[] stored) => stored is [Marker, .. var text] ? text : stored;
}
