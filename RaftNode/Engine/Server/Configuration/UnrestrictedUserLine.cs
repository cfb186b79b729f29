using RaftNode.Acl;

namespace RaftNode.Server.Configuration;

/// <summary>
/// Recognizes an unrestricted default user line, such as <c>user default on nopass ~* +@all</c>. For compatibility with releases that had
/// no ACL support, such a line implies additional rules if it is the only <c>user</c> line.
/// </summary>
internal static class UnrestrictedUserLine
{
    /// <summary>The rules that the line must contain. Each entry lists the equivalent spellings of one rule.</summary>
    private static readonly string[][] RequiredRules = [["on"], ["~*", "allkeys"], ["+@all", "allcommands"]];

    private static readonly string[] OptionalRules = ["nopass", "&*", "allchannels", "alldbs", "sanitize-payload", "skip-sanitize-payload"];

    /// <summary>Returns whether the words after <c>user</c> define an unrestricted default user.</summary>
    public static bool Matches(string[] words) => words is [User.DefaultName, .. var rules]
        && RequiredRules.All(names => names.Any(rules.Contains))
        && rules.All(rule => rule is ['>' or '#', ..] || OptionalRules.Contains(rule) || RequiredRules.Any(names => names.Contains(rule)));
}
