using RaftNode.Acl;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Acl;

/// <summary>
/// Reads and writes the ACL file (<c>aclfile</c>), which has one <c>user name rules</c> line per user. The format doesn't support quoting.
/// </summary>
internal static class UserFile
{
    /// <summary>The maximum number of invalid lines to report. A file with more errors is probably not an ACL file.</summary>
    private const int MaxProblems = 10;

    /// <summary>Reads all users from an ACL file and returns them keyed by name.</summary>
    /// <exception cref="RuleException">The file can't be read or contains invalid lines.</exception>
    public static Dictionary<string, User> Read(string path, RuleReader reader)
    {
        var users = new Dictionary<string, User>(StringComparer.Ordinal);
        var problems = new List<string>();
        foreach (var (index, line) in LinesOf(path).Index().TakeWhile(_ => problems.Count < MaxProblems))
        {
            try
            {
                if (UserOf(AclText.WordsOf(Raw(line)), reader) is { } user && !users.TryAdd(user.Name, user))
                {
                    throw new RuleException($"Duplicate user '{user.Name}' found");
                }
            }
            catch (RuleException problem)
            {
                problems.Add($"{Raw(path)}:{index + 1}: {problem.SafeMessage}.");
            }
        }

        return problems.Count == 0 ? users : throw new RuleException(string.Join(' ', problems));
    }

    public static void Write(string path, IEnumerable<User> users) =>
        ConfigurationFile.Write(path, users.Select(user => ByteText.Decode(AclText.Encode(user.Line))));

    private static User? UserOf(string[] words, RuleReader reader) => words switch
    {
        [] or [['#', ..], ..] => null,
        [var first, _, ..] when first.Equals("user", StringComparison.OrdinalIgnoreCase) => reader.Read(words[1..]),
        _ => throw new RuleException("The line should start with user keyword followed by the username"),
    };

    private static IReadOnlyList<string> LinesOf(string path)
    {
        try
        {
            return ConfigurationFile.Read(path);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new RuleException(Raw($"aclfile cannot be read: {problem.Message}"));
        }
    }

    private static string Raw(string text) => AclText.Decode(ByteText.Encode(text));
}
