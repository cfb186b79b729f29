using System.Text.RegularExpressions;

namespace RedisTopologies.Hosting.Publishing.Variables;

/// <summary>Parses and edits a .env file of <c>NAME=value</c> lines, as used by Docker Compose, kubectl and shells.</summary>
/// <param name="text">The contents of the file.</param>
/// <param name="hasQuotes">Whether the tool that reads the file supports quoted values, which can span lines. kubectl doesn't.</param>
internal sealed partial class VariableFile(string text, bool hasQuotes)
{
    private const string EntryPrefix = @"^(?:#.*\n)*[ \t]*(?<export>export[ \t]+)?(?<name>[A-Za-z0-9_.-]+)(?<gap>[ \t]*)";
    private const RegexOptions Lines = RegexOptions.Multiline | RegexOptions.ExplicitCapture;

    /// <summary>The regex timeout, in milliseconds. The files are small, so this limit is reached only if the machine stalls.</summary>
    private const int MatchTimeoutMilliseconds = 10_000;

    /// <summary>
    /// The variable entries in the file, each including the comment lines above it. An entry without a value inherits its value from the
    /// environment.
    /// </summary>
    private readonly MatchCollection _entries = (hasQuotes ? QuotedEntry() : PlainEntry()).Matches(text);

    /// <summary>Gets the names of the variables whose last assignment isn't empty.</summary>
    public IEnumerable<string> Filled => ByName.Where(lines => !IsEmpty(lines.Last())).Select(lines => lines.Key);

    public IEnumerable<string> Names => ByName.Select(lines => lines.Key);

    /// <summary>Gets a warning message for each variable that the target is likely to parse differently than the user intended.</summary>
    public IEnumerable<string> Warnings => ByName.Select(GetWarning).OfType<string>();

    private IEnumerable<IGrouping<string, Match>> ByName => _entries.GroupBy(GetName, StringComparer.Ordinal);

    /// <summary>
    /// Returns the text to append for variables that are in <paramref name="published"/> but not in this file. The text uses this file's
    /// line endings.
    /// </summary>
    public string GetMissingEntries(VariableFile published)
    {
        var missing = string.Concat(
            published._entries.ExceptBy(Names, GetName, StringComparer.Ordinal).Select(entry => $"{entry.Value}\n"));
        var lines = missing.Length == 0 || text.Length == 0 || text.EndsWith('\n') ? missing : $"\n{missing}";
        return text.Contains("\r\n", StringComparison.Ordinal) ? lines.Replace("\n", "\r\n", StringComparison.Ordinal) : lines;
    }

    /// <summary>Returns the raw value of a variable, including any quotes, or null if the variable is missing or empty.</summary>
    public string? GetRawValue(string name) =>
        FindLastEntry(name) is { } entry && !IsEmpty(entry) ? entry.Groups["value"].Value.TrimEnd('\r') : null;

    /// <summary>
    /// Returns the value of a variable without quotes or a trailing comment, or null if the variable is missing or empty. Variable
    /// references aren't expanded.
    /// </summary>
    public string? GetValue(string name) => GetRawValue(name) switch
    {
        null => null,
        var value when !hasQuotes => value,
        ['\'', .. var quoted, '\''] => quoted,
        ['"', .. var quoted, '"'] => quoted.Replace("\\\"", "\"", StringComparison.Ordinal).Replace(@"\\", @"\", StringComparison.Ordinal),
        var value => value.Split(" #")[0].Trim(),
    };

    /// <summary>Returns the file's contents with the value of an existing variable replaced.</summary>
    public string WithValue(string name, string written)
    {
        var old = FindLastEntry(name)!.Groups["value"];
        return text.Remove(old.Index, old.Value.TrimEnd('\r').Length).Insert(old.Index, written);
    }

    private Match? FindLastEntry(string name) => _entries.LastOrDefault(entry => GetName(entry) == name);

    private static string GetName(Match entry) => entry.Groups["name"].Value;

    private static bool IsEmpty(Match entry) =>
        entry.Groups["value"] is { Success: true } value && value.Value.Trim() is "" or "''" or "\"\"";

    private string? GetWarning(IGrouping<string, Match> lines)
    {
        var last = lines.Last();
        var value = last.Groups["value"].Value.TrimEnd('\r');
        if (lines.Skip(1).Any())
        {
            return $"{lines.Key} is defined more than once. Remove the duplicate lines.";
        }

        if (hasQuotes)
        {
            return value.Contains('$', StringComparison.Ordinal) && !value.StartsWith('\'')
                ? $"The dollar sign in {lines.Key} starts a variable reference. To use it literally, enclose the value in single quotes."
                : null;
        }

        if (last.Groups["export"].Success || last.Groups["gap"].Length > 0)
        {
            return $"kubectl requires the form {lines.Key}=value, without 'export' or spaces.";
        }

        return value is ['"' or '\'' or ' ', ..] or [.., ' ']
            ? $"kubectl treats the quotes or spaces around the value of {lines.Key} as part of the value."
            : null;
    }

    [GeneratedRegex(EntryPrefix + """([=:][ \t]*(?<value>'[^']*'|"(\\[\s\S]|[^"\\])*"|.*)|\r?$)""", Lines, MatchTimeoutMilliseconds)]
    private static partial Regex QuotedEntry();

    [GeneratedRegex(EntryPrefix + @"(=(?<value>.*)|\r?$)", Lines, MatchTimeoutMilliseconds)]
    private static partial Regex PlainEntry();
}
