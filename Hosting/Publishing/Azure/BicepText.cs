using System.Globalization;
using System.Reflection;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Texts in Bicep.</summary>
internal static class BicepText
{
    private const string LongQuote = "'''";

    /// <summary>The text between the quotes of a string.</summary>
    public static string Escape(string text) => text
        .Replace(@"\", @"\\", StringComparison.Ordinal)
        .Replace("'", @"\'", StringComparison.Ordinal)
        .Replace("${", @"\${", StringComparison.Ordinal)
        .Replace("\r", @"\r", StringComparison.Ordinal)
        .Replace("\n", @"\n", StringComparison.Ordinal);

    public static string Quote(string text) => $"'{Escape(text)}'";

    /// <summary>A text of many lines as it is, where that can be.</summary>
    public static string QuoteLines(string text) =>
        text.Contains(LongQuote, StringComparison.Ordinal) ? Quote(text) : $"{LongQuote}\n{text}{LongQuote}";

    /// <summary>A name that can stand without quotes, such as <c>cache_password_value</c> for <c>{cache-password.value}</c>.</summary>
    public static string Identifier(string text) =>
        string.Concat(text.Trim('{', '}')
            .Select(character => char.IsAsciiLetterOrDigit(character) ? char.ToLower(character, CultureInfo.InvariantCulture) : '_'));

    /// <summary>A file of this folder.</summary>
    public static string Read(string file)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(file)
            ?? throw new InvalidOperationException($"{file} is not in the assembly.");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
