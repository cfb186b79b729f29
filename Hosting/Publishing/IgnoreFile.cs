using System.Text;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Keeps secret files out of Git. The default output directory is inside the AppHost project.</summary>
internal static class IgnoreFile
{
    private const string Name = ".gitignore";

    /// <summary>The patterns for .env files, for copies such as <c>.env.Staging</c>, and for the hashes of deployed values.</summary>
    private static readonly string[] Patterns = ["*.env", "*.env.*", ".filled"];

    /// <summary>Creates a directory's .gitignore file, or appends the patterns that an existing one doesn't have.</summary>
    public static void Write(string folder)
    {
        var path = Path.Combine(Directory.CreateDirectory(folder).FullName, Name);

        // Compare bytes, as Git does. It doesn't decode a file that has another encoding, such as UTF-16.
        var text = File.Exists(path) ? Encoding.Latin1.GetString(File.ReadAllBytes(path)) : string.Empty;
        var missing = string.Concat(
            Patterns.Except(text.Split('\n').Select(line => line.TrimEnd('\r')), StringComparer.Ordinal).Select(line => $"{line}\n"));
        if (missing.Length > 0)
        {
            File.AppendAllText(path, text is "" or [.., '\n'] ? missing : $"\n{missing}");
        }
    }
}
