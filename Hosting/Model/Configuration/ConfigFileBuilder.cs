using System.Globalization;
using System.Text;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Builds the contents of a redis.conf or sentinel.conf file line by line.</summary>
internal sealed class ConfigFileBuilder(string comment)
{
    private readonly StringBuilder _text = new($"# {comment}\n");

    public ConfigFileBuilder Add(string key, string value)
    {
        _text.Append(key).Append(' ').Append(value).Append('\n');
        return this;
    }

    public ConfigFileBuilder Add(string key, long value) => Add(key, value.ToString(CultureInfo.InvariantCulture));

    /// <summary>
    /// Adds a setting and quotes its value if necessary. A null value is skipped. The value must not contain line breaks.
    /// </summary>
    public ConfigFileBuilder AddText(string key, string? value) => value is null ? this : Add(key, Quote(value));

    /// <summary>Returns the lines of a file's text, without the comments.</summary>
    public static IEnumerable<string> GetLines(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#'));

    public override string ToString() => _text.ToString();

    public static string Quote(string value)
    {
        var isPlain = value.Length > 0 && value.All(character => char.IsAsciiLetterOrDigit(character) || "/._-:+@".Contains(character));
        return isPlain
            ? value
            : $"\"{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }
}
