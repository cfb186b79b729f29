using System.Text;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Writes published files into a folder, in which people have filled in values since the last time.</summary>
internal static class PublishedFolder
{
    /// <summary>The end of the names of files of which each line is <c>NAME=value</c>, and the values are people's.</summary>
    public const string SettingsEnding = ".env";

    /// <summary>Nodes read their scripts as another user, whatever the umask of the shell that publishes is.</summary>
    private const UnixFileMode ScriptMode = PrivateFiles.FileMode | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    public static void Write(string folder, IReadOnlyDictionary<string, string> files, PublicationLog log)
    {
        Directory.CreateDirectory(folder);
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(folder, name);
            if (name.EndsWith(SettingsEnding, StringComparison.Ordinal))
            {
                WriteSettings(path, text, log);
                continue;
            }

            File.WriteAllText(path, text);
            if (name.EndsWith(".sh", StringComparison.Ordinal))
            {
                SetMode(path, ScriptMode);
            }
        }
    }

    /// <summary>Replaces the text of a settings file atomically, following a symbolic link.</summary>
    public static void ReplaceSettings(string path, string text)
    {
        var file = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
        PrivateFiles.Write($"{file}.new", text);
        File.Move($"{file}.new", file, overwrite: true);
    }

    /// <summary>
    /// The file may be the only copy of its secrets, or a link to them. So its bytes stay, and new variables are appended.
    /// </summary>
    private static void WriteSettings(string path, string text, PublicationLog log)
    {
        VariableFile Parse(string content) => new(content, hasQuotes: log.Target == PublishingTargets.Compose);
        if (!File.Exists(path))
        {
            PrivateFiles.Write(path, text);
        }

        SetMode(path, PrivateFiles.FileMode);
        RemoveByteOrderMark(path);
        var published = Parse(text);
        File.AppendAllText(path, Parse(File.ReadAllText(path)).MissingOf(published));

        var name = Path.GetFileName(path);
        var written = Parse(File.ReadAllText(path));
        foreach (var problem in written.Problems)
        {
            log.Warn(name, problem);
        }

        if (!System.Text.Unicode.Utf8.IsValid(File.ReadAllBytes(path)))
        {
            log.Warn(name, "The file is not in UTF-8, which the target reads. Save it in that encoding.");
        }

        if (published.Names.Except(written.Filled, StringComparer.Ordinal).ToArray() is { Length: > 0 } empty)
        {
            log.Inform(name, $"Fill in {string.Join(", ", empty)}.");
        }
    }

    /// <summary>Editors and shells of Windows write UTF-16, or a mark before UTF-8. The targets read plain UTF-8.</summary>
    private static void RemoveByteOrderMark(string path)
    {
        var bytes = File.ReadAllBytes(path);
        var text = File.ReadAllText(path);
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];

        // A file in mixed encodings does not survive the round trip. Converting it would destroy characters of its secrets.
        if (encodings.Any(one => bytes.AsSpan().SequenceEqual([.. one.Preamble, .. one.GetBytes(text)])))
        {
            ReplaceSettings(path, text);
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
