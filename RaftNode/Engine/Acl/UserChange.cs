namespace RaftNode.Acl;

/// <summary>
/// Represents the result of modifying or deleting an ACL user, as stored by the Raft group. It contains password hashes but no plaintext
/// passwords.
/// </summary>
/// <param name="Name">The user name.</param>
/// <param name="User">The updated user, or <see langword="null"/> if the user was deleted.</param>
/// <param name="KeepsPasswords">Whether each node keeps the passwords from its own configuration.</param>
internal sealed record UserChange(string Name, User? User, bool KeepsPasswords = false)
{
    /// <summary>
    /// Gets the serialized form of the change: <c>user name rules</c>, <c>rights user name rules</c>, or <c>deleted name</c>.
    /// </summary>
    public string Line { get; } = User is null ? $"deleted {Name}"
        : KeepsPasswords ? $"rights {(User with { Passwords = Passwords.None }).Line}"
        : User.Line;

    /// <summary>Parses a serialized user change.</summary>
    /// <exception cref="RuleException">The line is malformed.</exception>
    public static UserChange Parse(string line) => AclText.Split(line) switch
    {
        ["deleted", var name] => new(name, null),
        ["user", var name, ..] words => new(name, RuleParser.Lenient.Read(words[1..])),
        ["rights", "user", var name, ..] words => new(name, RuleParser.Lenient.Read(words[2..]), KeepsPasswords: true),
        _ => throw new RuleException("A stored ACL user is malformed"),
    };

    /// <summary>Returns the effective user after applying this change to the user from the node's local configuration.</summary>
    public User? ApplyTo(User? configured) => KeepsPasswords ? User! with { Passwords = configured?.Passwords ?? Passwords.None } : User;
}
