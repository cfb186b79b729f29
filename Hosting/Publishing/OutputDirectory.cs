using System.Text;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Writes published files to the output directory, preserving any values that the user has entered in .env files.</summary>
internal static class OutputDirectory
{
    /// <summary>The extension of the <c>NAME=value</c> files in which the user enters parameter values.</summary>
    public const string EnvExtension = ".env";

    /// <summary>
    /// The file mode for node scripts. Containers run as a different user, so the scripts must be world-readable regardless of the current
    /// umask.
    /// </summary>
    private const UnixFileMode ScriptMode = PrivateFiles.FileMode | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static void Write(string folder, IReadOnlyDictionary<string, string> files, PublicationLog log)
    {
        IgnoreFile.Write(folder);
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(folder, name);
            if (name.EndsWith(EnvExtension, StringComparison.Ordinal))
            {
                WriteEnvFile(path, text, log);
                continue;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, text);
            if (name.EndsWith(".sh", StringComparison.Ordinal))
            {
                SetMode(path, ScriptMode);
            }
        }
    }

    /// <summary>Atomically replaces the contents of a .env file. If the path is a symbolic link, the link's target is replaced.</summary>
    public static void ReplaceEnvFile(string path, string text)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        PrivateFiles.Write($"{file}.new", text);
        File.Move($"{file}.new", file, overwrite: true);
    }

    /// <summary>
    /// Creates a .env file, or appends missing variables to an existing one. Existing entries are preserved because the file may be the
    /// only copy of the user's secrets.
    /// </summary>
    private static void WriteEnvFile(string path, string text, PublicationLog log)
    {
        VariableFile Parse(string content) => new(content, hasQuotes: log.Target == PublishingTargets.Compose);
        if (!File.Exists(path))
        {
            PrivateFiles.Write(path, text);
        }

        SetMode(path, PrivateFiles.FileMode);
        RemoveByteOrderMark(path);
        var published = Parse(text);
        File.AppendAllText(path, Parse(File.ReadAllText(path)).GetMissingEntries(published));

        var name = Path.GetFileName(path);
        var written = Parse(File.ReadAllText(path));
        foreach (var warning in written.Warnings)
        {
            log.Warn(name, warning);
        }

        if (!System.Text.Unicode.Utf8.IsValid(File.ReadAllBytes(path)))
        {
            log.Warn(name, "The file isn't valid UTF-8. Save it with UTF-8 encoding.");
        }

        if (published.Names.Except(written.Filled, StringComparer.Ordinal).ToArray() is { Length: > 0 } empty)
        {
            log.Info(name, $"Enter values for {string.Join(", ", empty)}.");
        }
    }

    /// <summary>
    /// Converts a file with a byte order mark to plain UTF-8. Windows editors and shells often write UTF-16 or UTF-8 with a BOM, but Docker
    /// Compose and kubectl expect plain UTF-8.
    /// </summary>
    private static void RemoveByteOrderMark(string path)
    {
        var bytes = File.ReadAllBytes(path);
        var text = File.ReadAllText(path);
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];

        // Convert the file only if it round-trips exactly. Converting a file with mixed encodings would corrupt its secrets.
        if (encodings.Any(one => bytes.AsSpan().SequenceEqual([.. one.Preamble, .. one.GetBytes(text)])))
        {
            ReplaceEnvFile(path, text);
        }
    }

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(path) != mode)
        {
            File.SetUnixFileMode(path, mode);
        }
    }
}
