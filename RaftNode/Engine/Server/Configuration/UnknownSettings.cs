namespace RaftNode.Server.Configuration;

/// <summary>The rule for a name that is no setting of this server. A list of names is always a version behind.</summary>
/// <remarks>
/// Most new settings tune something, so an unknown one in a file is left out with a warning. It stops the start if it looks like a typo,
/// or if its name speaks of security or of keeping data. An unknown option always does: it was not shipped, but typed.
/// </remarks>
internal static class UnknownSettings
{
    private const string BadDirective = "Bad directive or wrong number of arguments";

    /// <summary>Two edits turn a shorter name into an unrelated word.</summary>
    private const int LeastLengthForTwoEdits = 7;

    /// <summary>Parts of names that stop the start with any value: security, and this server's own settings.</summary>
    private static readonly string[] Guarding =
    [
        "auth", "pass", "secret", "token", "acl", "user", "role", "tls", "ssl", "cert", "crypt", "secur", "protect", "require", "allow",
        "deny", "restrict", "perm", "audit", "bind", "listen", "readonly", "read-only", "sentinel", "raft", "http",
    ];

    /// <summary>Parts of names that stop the start unless the setting is off: the place of the data, its safety and its limit.</summary>
    private static readonly string[] Keeping =
    [
        "aof", "append", "rdb", "save", "snapshot", "backup", "sync", "persist", "durab", "storage", "load", "restore", "file", "dir",
        "path", "replica", "maxmem", "max-mem", "evict", "port",
    ];

    private static readonly string[] Off = ["", "0", "no", "off", "none", "disabled"];

    /// <summary>Why a line is left out.</summary>
    /// <param name="name">The line's first word.</param>
    /// <param name="values">The line's other words.</param>
    /// <param name="ownNames">The settings of this server.</param>
    /// <param name="isOfFile">Whether the line stands in a file.</param>
    /// <exception cref="SettingException">The line must not be left out.</exception>
    public static string ReasonToIgnore(string name, IReadOnlyList<string> values, IEnumerable<string> ownNames, bool isOfFile)
    {
        // Typos come first: maxmemory-polcy would pass as one of a family of settings that are left out.
        if (!UnsupportedSettings.IsListed(name) && Resembled(name, ownNames) is { } meant)
        {
            throw new SettingException($"{BadDirective}. Did you mean {meant}? Correct it, or leave it out");
        }

        if (UnsupportedSettings.ReasonToIgnore(name, values) is { } reason)
        {
            return reason;
        }

        if (!isOfFile || values.Count == 0 || name is not [not '-', ..] || name != ConfigurationLine.ShownName(name))
        {
            throw new SettingException($"{BadDirective}. Correct it, or leave it out");
        }

        var isOff = values is [var value] && Off.Contains(value, StringComparer.OrdinalIgnoreCase);
        return Guarding.Concat(isOff ? [] : Keeping).Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase))
            ? throw new SettingException(
                "this server has no such setting, and it may promise something about security or data. Leave it out to start without it")
            : "this server has no such setting. It is of another version or product, or misspelt";
    }

    private static string? Resembled(string name, IEnumerable<string> ownNames)
    {
        var typed = name.ToLowerInvariant().Replace('_', '-');
        var mostEdits = typed.Length < LeastLengthForTwoEdits ? 1 : 2;
        string[] names = [.. ownNames, .. FormerNames.All, .. UnsupportedSettings.RefusedNames, "include", "rename-command"];
        return Enumerable.Range(0, mostEdits + 1)
            .SelectMany(edits => names.Where(known => known != name && IsWithin(typed, known, edits)))
            .FirstOrDefault();
    }

    /// <summary>Whether so many edits make one text of the other. An edit adds, drops or changes a letter, or swaps two.</summary>
    private static bool IsWithin(ReadOnlySpan<char> one, ReadOnlySpan<char> other, int edits)
    {
        var same = one.CommonPrefixLength(other);
        one = one[same..];
        other = other[same..];
        if (one.IsEmpty || other.IsEmpty || edits == 0)
        {
            return one.Length + other.Length <= edits;
        }

        return IsWithin(one[1..], other, edits - 1) || IsWithin(one, other[1..], edits - 1) || IsWithin(one[1..], other[1..], edits - 1)
            || (one is [var first, var second, ..] && other.StartsWith([second, first]) && IsWithin(one[2..], other[2..], edits - 1));
    }
}
