namespace RedisTopologies.Hosting.Publishing.Variables;

/// <summary>Writes the files in which people fill in parameters: a line each, with its description and its published default.</summary>
internal static class ParameterFile
{
    public static string Write(string remark, IEnumerable<ParameterResource> parameters, PublicationLog log) => string.Concat(
    [
        $"# {remark} Passwords of letters and digits can stand in every connection string.\n\n",
        .. parameters.Select(one => $"{CommentOf(one.Description)}{PublishedApplication.VariableOf(one.Name)}={ValueOf(one, log)}\n"),
    ]);

    /// <summary>
    /// The value that the AppHost publishes as the default of a parameter, or null. Secrets and generated values have none.
    /// </summary>
    public static string? DefaultOf(ParameterResource parameter) =>
        parameter is { Secret: false, Default: { } value and not GenerateParameterDefault } ? value.GetDefaultValue() : null;

    /// <summary>Returns a value as the target's file must spell it, or null if the file can't represent it reliably.</summary>
    public static string? Format(string value, PublishingTargets target) =>
        value.Any(char.IsControl) ? null : target == PublishingTargets.Kubernetes ? value : Quote(value);

    private static string CommentOf(string? description) => string.Concat(
        (description ?? string.Empty).ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => $"# {line}\n"));

    private static string? ValueOf(ParameterResource parameter, PublicationLog log)
    {
        var written = Format(DefaultOf(parameter) ?? string.Empty, log.Target);
        if (written is null)
        {
            log.LeftOut(parameter.Name, "The default value", "Readers of .env files do not agree on its characters. Fill it in yourself.");
        }

        return written;
    }

    /// <summary>The form that all versions of Docker Compose and shells read alike, or null where there is none.</summary>
    private static string? Quote(string value)
    {
        if (value.All(character => char.IsAsciiLetterOrDigit(character) || "/._-:+@,".Contains(character)))
        {
            return value;
        }

        // Compose 1 reads backslashes and fills in ${NAME} between single quotes too, and takes a last backslash for that of the quote.
        if (!value.AsSpan().ContainsAny('\'', '\\') && !value.Contains("${", StringComparison.Ordinal))
        {
            return $"'{value}'";
        }

        return value.AsSpan().ContainsAny('$', '`') || value.EndsWith('\\')
            ? null
            : $"\"{value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
    }
}
