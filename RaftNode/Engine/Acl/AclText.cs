using System.Text;

namespace RaftNode.Acl;

/// <summary>
/// Converts ACL user names and rules between bytes and strings. They can contain arbitrary bytes, so they are stored as Latin-1 strings
/// with one character per byte.
/// </summary>
internal static class AclText
{
    private static readonly char[] Whitespace = [' ', '\t', '\r', '\n', '\v', '\f'];

    public static string Decode(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static byte[] Encode(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Reinterprets the bytes of an ACL string as UTF-8, for use in log messages.</summary>
    public static string ToDisplayString(string text) => Encoding.UTF8.GetString(Encode(text));

    public static string[] Split(string text) => text.Split(Whitespace, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>
    /// Determines whether the text is a single token in an ACL file, meaning that it is not empty and has no whitespace or null characters.
    /// </summary>
    public static bool IsWord(string text) => text.Length > 0 && !text.Any(one => one == '\0' || Whitespace.Contains(one));
}
