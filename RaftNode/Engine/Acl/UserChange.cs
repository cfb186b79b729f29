namespace RaftNode.Acl;

/// <summary>The outcome of a change of a user, as a group stores it. It has hashes and no passwords.</summary>
/// <param name="Name">The name of the user.</param>
/// <param name="User">The user from now on; null if it is deleted.</param>
/// <param name="KeepsPasswords">Whether each member keeps the passwords of its own settings.</param>
internal sealed record UserChange(string Name, User? User, bool KeepsPasswords = false)
{
    /// <summary>The stored form: <c>user name rules</c>, <c>rights user name rules</c> or <c>deleted name</c>.</summary>
    public string Line { get; } = User is null ? $"deleted {Name}"
        : KeepsPasswords ? $"rights {(User with { Passwords = Passwords.None }).Line}"
        : User.Line;

    /// <summary>Reads the stored form.</summary>
    /// <exception cref="RuleException">The line is malformed.</exception>
    public static UserChange Parse(string line) => AclText.WordsOf(line) switch
    {
        ["deleted", var name] => new(name, null),
        ["user", var name, ..] words => new(name, RuleReader.Lenient.Read(words[1..])),
        ["rights", "user", var name, ..] words => new(name, RuleReader.Lenient.Read(words[2..]), KeepsPasswords: true),
        _ => throw new RuleException("A stored user is malformed"),
    };

    /// <summary>Returns the user that counts on a member with this configured one.</summary>
    public User? Over(User? configured) => KeepsPasswords ? User! with { Passwords = configured?.Passwords ?? Passwords.None } : User;
}
