using System.Buffers;
using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>Splits redis.conf lines into words and quotes words for writing.</summary>
internal static class ConfigurationLine
{
    /// <summary>
    /// The characters that are trimmed from a line. Other Unicode whitespace is kept, because a password can end with such a character.
    /// </summary>
    private const string Whitespace = " \t\r\n";

    /// <summary>Splits a line into words, starting with the setting name. Returns an empty list for a comment or a blank line.</summary>
    /// <exception cref="SettingException">The line has unbalanced quotes.</exception>
    public static IReadOnlyList<string> Split(string line)
    {
        var trimmed = line.AsSpan().Trim(Whitespace);
        return trimmed.IsEmpty || trimmed[0] == '#' ? [] : SplitWords(trimmed);
    }

    /// <summary>Splits text into words and removes their quotes.</summary>
    /// <exception cref="SettingException">The text has unbalanced quotes.</exception>
    public static IReadOnlyList<string> SplitWords(ReadOnlySpan<char> text) => InlineWords.TrySplit(ByteText.Encode(text), out var words)
        ? [.. words.Select(word => ByteText.Decode(word))]
        : throw new SettingException("Unbalanced quotes in configuration line");

    /// <summary>Returns the first word of a line without parsing the rest of the line.</summary>
    public static string FirstWord(string line)
    {
        var trimmed = line.AsSpan().Trim(Whitespace);
        var end = trimmed.IndexOfAny(' ', '\t');
        return new string(end < 0 ? trimmed : trimmed[..end]);
    }

    /// <summary>
    /// Returns the setting name in a form that is safe to show in messages. The first word can contain a secret, as in
    /// <c>requirepass=secret</c>.
    /// </summary>
    public static string GetDisplayName(string line) =>
        new([.. FirstWord(line).TakeWhile(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.')]);

    /// <summary>Quotes and escapes a word if necessary, so that <see cref="Split"/> returns it unchanged.</summary>
    public static string Quote(string word)
    {
        if (word.Length > 0
            && !word.Any(character => char.IsWhiteSpace(character) || char.IsControl(character) || character is '"' or '\'' or '\\' or '#'))
        {
            return word;
        }

        var quoted = new ArrayBufferWriter<byte>();
        QuotedText.Write(ByteText.Encode(word), quoted);
        return ByteText.Decode(quoted.WrittenSpan);
    }
}
