using RaftNode.Acl;

namespace RaftNode.Server.Configuration;

/// <summary>Specifies which field of a client certificate is used as the ACL user name.</summary>
internal enum CertificateUser
{
    Off,
    CommonName,
    Uri,
}

/// <summary>Holds the ACL settings and the <c>user</c> lines of the configuration.</summary>
internal sealed class UserSettings
{
    private readonly Dictionary<string, string[]> _lines = new(StringComparer.Ordinal);
    private readonly HashSet<string> _namedByOptions = new(StringComparer.Ordinal);

    /// <summary>Gets or sets the path of the ACL file (<c>aclfile</c>), or an empty string for none.</summary>
    public string File { get; set; } = "";

    /// <summary>
    /// Gets or sets a value indicating whether <c>acl-pubsub-default</c> is <c>allchannels</c>. The value is null if the setting isn't
    /// configured.
    /// </summary>
    public bool? GrantsChannels { get; set; }

    /// <summary>Gets or sets the maximum number of ACL LOG entries (<c>acllog-max-len</c>).</summary>
    public long MaxLogEntries { get; set; } = 128;

    /// <summary>Gets or sets the certificate field that is used as the user name (<c>tls-auth-clients-user</c>).</summary>
    public CertificateUser CertificateUser { get; set; }

    /// <summary>Gets the user name and the rules of each <c>user</c> line.</summary>
    public IReadOnlyCollection<string[]> Lines => _lines.Values;

    /// <summary>
    /// Gets a value indicating whether the default user's line set <c>requirepass</c>. A later line might have overridden the password.
    /// </summary>
    public bool HasSetPassword { get; private set; }

    /// <summary>Adds a <c>user</c> line, given its arguments. A later line replaces an earlier line for the same user.</summary>
    /// <exception cref="SettingException">The line is malformed, or two command-line options define the same user.</exception>
    public void Add(IReadOnlyList<string> words, bool isFromFile, ServerSettings server)
    {
        string[] line = [.. words.Select(word => AclText.Decode(ByteText.Encode(word)))];
        var user = Parse(line);
        if (!isFromFile && !_namedByOptions.Add(user.Name) && user is not { Name: User.DefaultName, IsEnabled: true })
        {
            throw new SettingException("Duplicate user found. Specify all rules for a user in a single option");
        }

        _lines[user.Name] = line;
        if (user.Name == User.DefaultName)
        {
            // Keep the plaintext password, because Raft nodes need it to authenticate with each other.
            var password = words.FirstOrDefault(word => word is ['>', .. var text]
                && (UnrestrictedUserLine.Matches(line) || user.Passwords.Hashes.Contains(Passwords.ComputeHash(ByteText.Encode(text)))));
            HasSetPassword = password is not null;
            server.Password = password?[1..] ?? server.Password;
        }
    }

    /// <summary>
    /// Parses a <c>user</c> line and validates its syntax. Command names are validated later, after the command table is built.
    /// </summary>
    private static User Parse(string[] line)
    {
        try
        {
            return RuleParser.Lenient.Read(line);
        }
        catch (RuleException exception)
        {
            throw new SettingException(exception.SafeMessage);
        }
    }
}
