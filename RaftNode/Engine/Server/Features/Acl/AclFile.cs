using RaftNode.Acl;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Acl;

/// <summary>
/// Reads and writes the ACL file (<c>aclfile</c>), which has one <c>user name rules</c> line per user. The format doesn't support quoting.
/// </summary>
internal static class AclFile
{
    /// <summary>The maximum number of invalid lines to report. A file with more errors is probably not an ACL file.</summary>
    private const int MaxErrors = 10;

    /// <summary>Reads all users from an ACL file and returns them keyed by name.</summary>
    /// <exception cref="RuleException">The file can't be read or contains invalid lines.</exception>
    public static Dictionary<string, User> Read(string path, RuleParser parser)
    {
        var users = new Dictionary<string, User>(StringComparer.Ordinal);
        var errors = new List<string>();
        foreach (var (index, line) in ReadLines(path).Index().TakeWhile(_ => errors.Count < MaxErrors))
        {
            try
            {
                if (ParseUser(AclText.Split(ToAclText(line)), parser) is { } user && !users.TryAdd(user.Name, user))
                {
                    throw new RuleException($"Duplicate user '{user.Name}' found");
                }
            }
            catch (RuleException exception)
            {
                errors.Add($"{ToAclText(path)}:{index + 1}: {exception.SafeMessage}.");
            }
        }

        return errors.Count == 0 ? users : throw new RuleException(string.Join(' ', errors));
    }

    public static void Write(string path, IEnumerable<User> users) =>
        ConfigurationFile.Write(path, users.Select(user => ByteText.Decode(AclText.Encode(user.Line))));

    private static User? ParseUser(string[] words, RuleParser parser) => words switch
    {
        [] or [['#', ..], ..] => null,
        [var first, _, ..] when first.Equals("user", StringComparison.OrdinalIgnoreCase) => parser.Read(words[1..]),
        _ => throw new RuleException("The line should start with user keyword followed by the username"),
    };

    private static IReadOnlyList<string> ReadLines(string path)
    {
        try
        {
            return ConfigurationFile.Read(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new RuleException(ToAclText($"aclfile cannot be read: {exception.Message}"));
        }
    }

    private static string ToAclText(string text) => AclText.Decode(ByteText.Encode(text));
}
