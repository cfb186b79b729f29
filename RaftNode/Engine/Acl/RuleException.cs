namespace RaftNode.Acl;

/// <summary>Thrown when an ACL rule or line is invalid. The message doesn't contain passwords.</summary>
/// <param name="message">The error message, using Redis's wording where it exists.</param>
/// <param name="rule">
/// The invalid rule, or <see langword="null"/>. The rule may contain a password, so it is shown only to the client that sent it.
/// </param>
internal sealed class RuleException(string message, string? rule = null) : Exception(message)
{
    public const string Syntax = "Syntax error";
    public const string UnknownName = "Unknown command or category name in ACL";

    public string? Rule { get; } = rule;

    /// <summary>Gets a message that is safe to log. The rule is included only if it refers to an unknown command or category.</summary>
    public string SafeMessage => Message == UnknownName ? $"Error in applying operation '{Rule}': {Message}" : Message;
}
