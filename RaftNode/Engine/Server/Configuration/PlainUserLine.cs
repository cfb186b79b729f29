using RaftNode.Acl;

namespace RaftNode.Server.Configuration;

/// <summary>
/// A line such as <c>user default on nopass ~* +@all</c>, in which no rule takes anything away. Releases without users took it for all
/// rights, and their files keep that meaning.
/// </summary>
internal static class PlainUserLine
{
    /// <summary>The rules that the line must have, each with its other name.</summary>
    private static readonly string[][] Needed = [["on"], ["~*", "allkeys"], ["+@all", "allcommands"]];

    private static readonly string[] Harmless = ["nopass", "&*", "allchannels", "alldbs", "sanitize-payload", "skip-sanitize-payload"];

    /// <summary>Judges the words after <c>user</c>.</summary>
    public static bool Matches(string[] words) => words is [User.DefaultName, .. var rules]
        && Needed.All(names => names.Any(rules.Contains))
        && rules.All(rule => rule is ['>' or '#', ..] || Harmless.Contains(rule) || Needed.Any(names => names.Contains(rule)));
}
