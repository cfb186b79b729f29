using System.Buffers;
using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>Splits a line of redis.conf into words, and writes words for one.</summary>
internal static class ConfigurationLine
{
    /// <summary>The blanks around a line. Not all that is blank to the framework: a password may end with such a character.</summary>
    private const string Blanks = " \t\r\n";

    /// <summary>The words, the name first; none for a comment or an empty line.</summary>
    /// <exception cref="SettingException">A quote is not closed.</exception>
    public static IReadOnlyList<string> Split(string line)
    {
        var trimmed = line.AsSpan().Trim(Blanks);
        return trimmed.IsEmpty || trimmed[0] == '#' ? [] : WordsOf(trimmed);
    }

    /// <summary>The words of a text, quotes undone.</summary>
    /// <exception cref="SettingException">A quote is not closed.</exception>
    public static IReadOnlyList<string> WordsOf(ReadOnlySpan<char> text) => InlineWords.TrySplit(ByteText.Encode(text), out var words)
        ? [.. words.Select(word => ByteText.Decode(word))]
        : throw new SettingException("Unbalanced quotes in configuration line");

    /// <summary>The first word, whatever the rest is like.</summary>
    public static string FirstWord(string line)
    {
        var trimmed = line.AsSpan().Trim(Blanks);
        var end = trimmed.IndexOfAny(' ', '\t');
        return new string(end < 0 ? trimmed : trimmed[..end]);
    }

    /// <summary>
    /// The name of a setting as messages may show it: in <c>requirepass=secret</c> the first word has more than the name.
    /// </summary>
    public static string ShownName(string line) =>
        new([.. FirstWord(line).TakeWhile(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.')]);

    /// <summary>A word that <see cref="Split"/> gives back as it is, with quotes where it needs them.</summary>
    public static string Quoted(string word)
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
