using System.Text;
using RaftNode.Commands.Keys;

namespace RaftNode.Server.Configuration;

/// <summary>
/// The files that <c>include</c> means: a name, or a pattern such as <c>/etc/redis/conf.d/*.conf</c> that may stand for none.
/// </summary>
internal static class IncludedFiles
{
    private const string Wildcards = "*?[";

    /// <summary>The files of a name or pattern, in the order of their names.</summary>
    /// <exception cref="IOException">A folder cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A folder may not be read.</exception>
    public static IEnumerable<string> Of(string pattern)
    {
        if (!IsPattern(pattern))
        {
            return [pattern];
        }

        IEnumerable<string> found = [Path.GetPathRoot(pattern) is { Length: > 0 } root ? root : "."];
        foreach (var part in pattern[Path.GetPathRoot(pattern)!.Length..]
            .Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries))
        {
            found = found.Where(Directory.Exists).SelectMany(folder => In(folder, part)).ToArray();
        }

        return found.Where(File.Exists).Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> In(string folder, string part) => IsPattern(part)
        ? Directory.EnumerateFileSystemEntries(folder).Where(path => Matches(part, Path.GetFileName(path)))
        : [Path.Combine(folder, part)];

    private static bool IsPattern(string name) => name.AsSpan().ContainsAny(Wildcards);

    /// <summary>Hidden files match only a pattern that begins with a dot, as in a shell.</summary>
    private static bool Matches(string pattern, string name) =>
        (name[0] != '.' || pattern[0] == '.') && Glob.Matches(Encoding.UTF8.GetBytes(pattern), Encoding.UTF8.GetBytes(name));
}
