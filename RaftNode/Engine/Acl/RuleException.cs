namespace RaftNode.Acl;

/// <summary>A rule or a line is invalid. The message has no password.</summary>
/// <param name="message">The reason, in Redis's words.</param>
/// <param name="rule">The rule at fault, or null. It may be a password, so it is shown only to the client that sent it.</param>
internal sealed class RuleException(string message, string? rule = null) : Exception(message)
{
    public const string Syntax = "Syntax error";
    public const string UnknownName = "Unknown command or category name in ACL";

    public string? Rule { get; } = rule;

    /// <summary>The reason for a log. It quotes only rules that name a command or a category.</summary>
    public string SafeMessage => Message == UnknownName ? $"Error in applying operation '{Rule}': {Message}" : Message;
}
