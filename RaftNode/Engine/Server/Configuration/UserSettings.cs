using RaftNode.Acl;

namespace RaftNode.Server.Configuration;

/// <summary>The name in a client's certificate that is taken for its user.</summary>
internal enum CertificateUser
{
    Off,
    CommonName,
    Uri,
}

/// <summary>The settings about ACL users, and the <c>user</c> lines.</summary>
internal sealed class UserSettings
{
    private readonly Dictionary<string, string[]> _lines = new(StringComparer.Ordinal);
    private readonly HashSet<string> _namedByOptions = new(StringComparer.Ordinal);

    /// <summary><c>aclfile</c>, or empty.</summary>
    public string File { get; set; } = "";

    /// <summary>Whether <c>acl-pubsub-default</c> is <c>allchannels</c>; null if it is not set.</summary>
    public bool? GrantsChannels { get; set; }

    /// <summary><c>acllog-max-len</c>.</summary>
    public long MaxLogEntries { get; set; } = 128;

    /// <summary><c>tls-auth-clients-user</c>.</summary>
    public CertificateUser CertificateUser { get; set; }

    /// <summary>The name and the rules of each <c>user</c> line.</summary>
    public IReadOnlyCollection<string[]> Lines => _lines.Values;

    /// <summary>Whether the default user's line has set <c>requirepass</c>, which a later line may have set again.</summary>
    public bool HasSetPassword { get; private set; }

    /// <summary>Takes the words after <c>user</c>. A later line replaces an earlier one of the same user.</summary>
    /// <exception cref="SettingException">The line is malformed, or two options name the same user.</exception>
    public void Add(IReadOnlyList<string> words, bool isOfFile, ServerSettings server)
    {
        string[] line = [.. words.Select(word => AclText.Decode(ByteText.Encode(word)))];
        var user = Parse(line);
        if (!isOfFile && !_namedByOptions.Add(user.Name) && user is not { Name: User.DefaultName, IsEnabled: true })
        {
            throw new SettingException("Duplicate user found. Give all rules of a user in one option");
        }

        _lines[user.Name] = line;
        if (user.Name == User.DefaultName)
        {
            // Members of a group need the password itself to sign in to each other.
            var password = words.FirstOrDefault(word => word is ['>', .. var text]
                && (PlainUserLine.Matches(line) || user.Passwords.Hashes.Contains(Passwords.HashOf(ByteText.Encode(text)))));
            HasSetPassword = password is not null;
            server.Password = password?[1..] ?? server.Password;
        }
    }

    /// <summary>Checks the syntax. The names of commands are checked once the server has its table.</summary>
    private static User Parse(string[] line)
    {
        try
        {
            return RuleReader.Lenient.Read(line);
        }
        catch (RuleException problem)
        {
            throw new SettingException(problem.SafeMessage);
        }
    }
}
