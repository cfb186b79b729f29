namespace RedisTopologies.Hosting.Publishing.Variables;

/// <summary>
/// Generates the .env files in which the user enters parameter values. Each parameter is written with its description and default value.
/// </summary>
internal static class ParameterFile
{
    public static string Write(string header, IEnumerable<ParameterResource> parameters, PublicationLog log) => string.Concat(
    [
        $"# {header} Use only letters and digits in passwords, so that they work in any connection string.\n\n",
        .. parameters.Select(one =>
            $"{FormatComment(one.Description)}{PublishedApplication.GetVariableName(one.Name)}={FormatDefault(one, log)}\n"),
    ]);

    /// <summary>
    /// Returns a parameter's published default value, or null if it has none. Secrets and generated values have no published default.
    /// </summary>
    public static string? GetDefault(ParameterResource parameter) =>
        parameter is { Secret: false, Default: { } value and not GenerateParameterDefault } ? value.GetDefaultValue() : null;

    /// <summary>Formats a value for the target's .env file. Returns null if the value can't be represented reliably.</summary>
    public static string? Format(string value, PublishingTargets target) =>
        value.Any(char.IsControl) ? null : target == PublishingTargets.Kubernetes ? value : Quote(value);

    private static string FormatComment(string? description) => string.Concat(
        (description ?? string.Empty).ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => $"# {line}\n"));

    private static string? FormatDefault(ParameterResource parameter, PublicationLog log)
    {
        var written = Format(GetDefault(parameter) ?? string.Empty, log.Target);
        if (written is null)
        {
            log.WarnIgnored(parameter.Name, "The default value", "It can't be written to a .env file reliably. Enter the value manually.");
        }

        return written;
    }

    /// <summary>
    /// Quotes a value so that shells and all versions of Docker Compose parse it the same way. Returns null if that isn't possible.
    /// </summary>
    private static string? Quote(string value)
    {
        if (value.All(character => char.IsAsciiLetterOrDigit(character) || "/._-:+@,".Contains(character)))
        {
            return value;
        }

        // Compose V1 processes backslashes and ${NAME} even inside single quotes, and treats a trailing backslash as escaping the closing
        // quote.
        if (!value.AsSpan().ContainsAny('\'', '\\') && !value.Contains("${", StringComparison.Ordinal))
        {
            return $"'{value}'";
        }

        return value.AsSpan().ContainsAny('$', '`') || value.EndsWith('\\')
            ? null
            : $"\"{value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }
}
