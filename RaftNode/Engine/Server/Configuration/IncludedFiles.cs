using System.Text;
using RaftNode.Commands.Keys;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Resolves the argument of an <c>include</c> directive, which is a file name or a glob pattern such as <c>/etc/redis/conf.d/*.conf</c>. A
/// pattern doesn't have to match any file.
/// </summary>
internal static class IncludedFiles
{
    private const string Wildcards = "*?[";

    /// <summary>Returns the files that match a file name or glob pattern, sorted by path.</summary>
    /// <exception cref="IOException">A directory can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to read a directory is denied.</exception>
    public static IEnumerable<string> Resolve(string pattern)
    {
        if (!IsPattern(pattern))
        {
            return [pattern];
        }

        IEnumerable<string> found = [Path.GetPathRoot(pattern) is { Length: > 0 } root ? root : "."];
        foreach (var segment in pattern[Path.GetPathRoot(pattern)!.Length..]
            .Split([Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries))
        {
            found = found.Where(Directory.Exists).SelectMany(directory => Expand(directory, segment)).ToArray();
        }

        return found.Where(File.Exists).Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> Expand(string directory, string segment) => IsPattern(segment)
        ? Directory.EnumerateFileSystemEntries(directory).Where(path => Matches(segment, Path.GetFileName(path)))
        : [Path.Combine(directory, segment)];

    private static bool IsPattern(string name) => name.AsSpan().ContainsAny(Wildcards);

    /// <summary>
    /// Returns whether a file name matches a glob pattern. As in a shell, hidden files match only if the pattern starts with a dot.
    /// </summary>
    private static bool Matches(string pattern, string name) =>
        (name[0] != '.' || pattern[0] == '.') && Glob.Matches(Encoding.UTF8.GetBytes(pattern), Encoding.UTF8.GetBytes(name));
}
