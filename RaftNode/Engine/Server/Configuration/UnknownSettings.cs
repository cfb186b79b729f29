namespace RaftNode.Server.Configuration;

/// <summary>Decides whether an unknown setting is ignored or prevents startup.</summary>
/// <remarks>
/// A list of known names can't cover future Redis versions, and most new settings are tuning options, so an unknown setting in a file is
/// ignored with a warning. Startup fails if the name looks like a typo or appears to affect security or durability. An unknown command-line
/// option always fails, because a user typed it explicitly.
/// </remarks>
internal static class UnknownSettings
{
    private const string BadDirective = "Bad directive or wrong number of arguments";

    /// <summary>
    /// The minimum name length at which typo detection allows two edits. Two edits can turn a shorter name into an unrelated word.
    /// </summary>
    private const int MinLengthForTwoEdits = 7;

    /// <summary>
    /// Name fragments that indicate a security setting or a RaftNode setting. An unknown setting that contains one prevents startup.
    /// </summary>
    private static readonly string[] SecurityFragments =
    [
        "auth", "pass", "secret", "token", "acl", "user", "role", "tls", "ssl", "cert", "crypt", "secur", "protect", "require", "allow",
        "deny", "restrict", "perm", "audit", "bind", "listen", "readonly", "read-only", "sentinel", "raft", "http",
    ];

    /// <summary>
    /// Name fragments that indicate a setting for data location, durability or memory limits. An unknown setting that contains one prevents
    /// startup unless its value disables it.
    /// </summary>
    private static readonly string[] DataFragments =
    [
        "aof", "append", "rdb", "save", "snapshot", "backup", "sync", "persist", "durab", "storage", "load", "restore", "file", "dir",
        "path", "replica", "maxmem", "max-mem", "evict", "port",
    ];

    private static readonly string[] DisabledValues = ["", "0", "no", "off", "none", "disabled"];

    /// <summary>Returns the reason for ignoring a line with an unknown setting.</summary>
    /// <param name="name">The setting name.</param>
    /// <param name="values">The setting's arguments.</param>
    /// <param name="supportedNames">The names of the settings that this server supports.</param>
    /// <param name="isFromFile">Whether the line comes from a configuration file.</param>
    /// <exception cref="SettingException">The line can't be ignored safely.</exception>
    public static string GetIgnoreReason(string name, IReadOnlyList<string> values, IEnumerable<string> supportedNames, bool isFromFile)
    {
        // Check for typos first. Otherwise "maxmemory-polcy" would match the ignored prefix "maxmemory-".
        if (!UnsupportedSettings.IsListed(name) && FindSimilar(name, supportedNames) is { } suggestion)
        {
            throw new SettingException($"{BadDirective}. Did you mean {suggestion}? Correct or remove the setting");
        }

        if (UnsupportedSettings.GetIgnoreReason(name, values) is { } reason)
        {
            return reason;
        }

        if (!isFromFile || values.Count == 0 || name is not [not '-', ..] || name != ConfigurationLine.GetDisplayName(name))
        {
            throw new SettingException($"{BadDirective}. Correct or remove the setting");
        }

        var isOff = values is [var value] && DisabledValues.Contains(value, StringComparer.OrdinalIgnoreCase);
        return SecurityFragments.Concat(isOff ? [] : DataFragments).Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase))
            ? throw new SettingException(
                "this unknown setting might affect security or data safety. Remove the setting to start the server")
            : "this setting is unknown. It might be misspelled or belong to another version or product";
    }

    private static string? FindSimilar(string name, IEnumerable<string> supportedNames)
    {
        var typed = name.ToLowerInvariant().Replace('_', '-');
        var maxEdits = typed.Length < MinLengthForTwoEdits ? 1 : 2;
        string[] names = [.. supportedNames, .. SettingAliases.All, .. UnsupportedSettings.RejectedNames, "include", "rename-command"];
        return Enumerable.Range(0, maxEdits + 1)
            .SelectMany(edits => names.Where(known => known != name && IsWithinEditDistance(typed, known, edits)))
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns whether two strings are within the specified edit distance. An edit inserts, deletes or replaces a character, or swaps two
    /// adjacent characters.
    /// </summary>
    private static bool IsWithinEditDistance(ReadOnlySpan<char> one, ReadOnlySpan<char> other, int edits)
    {
        var same = one.CommonPrefixLength(other);
        one = one[same..];
        other = other[same..];
        if (one.IsEmpty || other.IsEmpty || edits == 0)
        {
            return one.Length + other.Length <= edits;
        }

        return IsWithinEditDistance(one[1..], other, edits - 1) || IsWithinEditDistance(one, other[1..], edits - 1)
            || IsWithinEditDistance(one[1..], other[1..], edits - 1)
            || (one is [var first, var second, ..] && other.StartsWith([second, first])
                && IsWithinEditDistance(one[2..], other[2..], edits - 1));
    }
}
