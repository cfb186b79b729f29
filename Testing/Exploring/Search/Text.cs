using System.Text.RegularExpressions;

namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Prepares keys and values for comparison and display.</summary>
internal static partial class Text
{
    /// <summary>The default number of characters that are shown of a key or a value.</summary>
    public const int MaxLength = 32;

    /// <summary>Matches a word that is long enough to be an ID or a timestamp, including GUIDs and Base64.</summary>
    [GeneratedRegex("[0-9A-Za-z+/=_-]{20,}|[0-9A-Za-z]{8,}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: -1)]
    private static partial Regex Identifier { get; }

    /// <summary>Matches a GUID, a long hexadecimal number, or a decimal number.</summary>
    [GeneratedRegex("[0-9A-Fa-f]{8,}(-[0-9A-Fa-f]{4,})*|[0-9]+", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: -1)]
    private static partial Regex Number { get; }

    /// <summary>Replaces every GUID and number in a name with <c>*</c>.</summary>
    public static string GetPattern(string name) => Number.Replace(name, "*");

    /// <summary>Replaces the IDs and timestamps that can differ from run to run with <c>*</c>.</summary>
    public static string Mask(string text) =>
        Identifier.Replace(text, match => match.ValueSpan.ContainsAnyInRange('0', '9') ? "*" : match.Value);

    /// <summary>Returns the start of a text as one line, without control characters.</summary>
    public static string Shorten(string text, int length = MaxLength) =>
        string.Concat(text.Take(length).Select(one => char.IsWhiteSpace(one) ? ' ' : char.IsControl(one) || one == '\uFFFD' ? '?' : one))
        + (text.Length > length ? "..." : null);
}
