using System.Globalization;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Provides helper methods for generating Bicep source code.</summary>
internal static class BicepText
{
    private const string MultilineQuote = "'''";

    /// <summary>Escapes text for use inside a Bicep string literal.</summary>
    public static string Escape(string text) => text
        .Replace(@"\", @"\\", StringComparison.Ordinal)
        .Replace("'", @"\'", StringComparison.Ordinal)
        .Replace("${", @"\${", StringComparison.Ordinal)
        .Replace("\r", @"\r", StringComparison.Ordinal)
        .Replace("\n", @"\n", StringComparison.Ordinal);

    public static string Quote(string text) => $"'{Escape(text)}'";

    /// <summary>
    /// Formats text as a Bicep multi-line string. Falls back to a regular string literal if the text contains the multi-line delimiter.
    /// </summary>
    public static string QuoteMultiline(string text) =>
        text.Contains(MultilineQuote, StringComparison.Ordinal) ? Quote(text) : $"{MultilineQuote}\n{text}{MultilineQuote}";

    /// <summary>
    /// Converts text to a valid Bicep identifier. For example, <c>{cache-password.value}</c> becomes <c>cache_password_value</c>.
    /// </summary>
    public static string ToIdentifier(string text) =>
        string.Concat(text.Trim('{', '}')
            .Select(character => char.IsAsciiLetterOrDigit(character) ? char.ToLower(character, CultureInfo.InvariantCulture) : '_'));
}
