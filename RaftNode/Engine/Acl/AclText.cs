using System.Text;

namespace RaftNode.Acl;

/// <summary>Names and rules are any bytes. They are held as strings with one character a byte.</summary>
internal static class AclText
{
    private static readonly char[] Blanks = [' ', '\t', '\r', '\n', '\v', '\f'];

    public static string Decode(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    public static byte[] Encode(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Returns a text for the log, where its bytes are taken for UTF-8.</summary>
    public static string Readable(string text) => Encoding.UTF8.GetString(Encode(text));

    public static string[] WordsOf(string text) => text.Split(Blanks, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Whether a text stays one word in a line of a file.</summary>
    public static bool IsWord(string text) => text.Length > 0 && !text.Any(one => one == '\0' || Blanks.Contains(one));
}
