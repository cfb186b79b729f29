using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Drills.Requests.HttpFiles;

/// <summary>Represents a variable in double braces.</summary>
/// <param name="Expression">The name of the variable and its arguments.</param>
/// <param name="IsEncoded">Whether the value is percent-encoded, as in <c>{{%name}}</c>.</param>
/// <param name="Key">Identifies a system variable within a file variable, so that all of its uses get the same value. Can be null.</param>
internal sealed partial record Placeholder(string Expression, bool IsEncoded, string? Key)
{
    private const char KeySeparator = '\u001F';

    [GeneratedRegex(@"\{\{[^{}]*\}\}", RegexOptions.NonBacktracking)]
    private static partial Regex Pattern { get; }

    public static IEnumerable<Placeholder> FindAll(string text) => Pattern.Matches(text).Select(Parse);

    /// <summary>Replaces the variables for which a function returns text. That text isn't searched for more variables.</summary>
    public static string Replace(string text, Func<Placeholder, string?> getText) =>
        Pattern.Replace(text, match => getText(Parse(match)) ?? match.Value);

    /// <summary>Replaces the variables for which a function returns a value, and encodes the values that require it.</summary>
    public static string Fill(string text, Func<Placeholder, string?> getValue) =>
        Replace(text, one => getValue(one) is not { } value ? null : one.IsEncoded ? Uri.EscapeDataString(value) : value);

    /// <summary>Percent-encodes text, and marks its variables to be encoded when they're replaced.</summary>
    public static string Encode(string text) => string.Concat(Pattern.Split(text).Zip(
        FindAll(text).Select(one => $"{one with { IsEncoded = true }}").Append(string.Empty),
        (literal, variable) => Uri.EscapeDataString(literal) + variable));

    public override string ToString() => "{{" + (IsEncoded ? "%" : null) + Expression + (Key is null ? null : KeySeparator + Key) + "}}";

    private static Placeholder Parse(Match match)
    {
        var parts = match.Value[2..^2].Split(KeySeparator, 2, StringSplitOptions.TrimEntries);
        return new(parts[0].TrimStart('%'), parts[0].StartsWith('%'), parts.ElementAtOrDefault(1));
    }
}
