using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Acl;

/// <summary>The users of <c>requirepass</c>, of <c>user</c> lines and of <c>aclfile</c>.</summary>
internal sealed class ConfiguredUsers(ServerContext server)
{
    private readonly UserSettings _settings = server.Configuration.Users;

    public RuleReader Reader => new(server.Services.Commands.Whole, _settings.GrantsChannels == true);

    /// <summary>The path of <c>aclfile</c>, or null. A relative one counts from the <c>dir</c> of the start.</summary>
    public string? FilePath { get; } =
        server.Configuration.Users.File is { Length: > 0 } file ? Path.Combine(server.Configuration.Snapshots.Folder, file) : null;

    private byte[] Password => ByteText.Encode(server.Settings.Password);

    private User PlainDefault => User.Open with { Passwords = Passwords.Required(Password) };

    /// <summary>Gives the server its first users.</summary>
    /// <exception cref="ConfigurationException">The users cannot be read.</exception>
    public void Open()
    {
        if (FilePath is not null && _settings.Lines.Count > 0)
        {
            throw new ConfigurationException("aclfile and user lines exclude each other: move the lines into the file");
        }

        try
        {
            Change(Read());
        }
        catch (RuleException problem)
        {
            throw new ConfigurationException(AclText.Readable(problem.Message));
        }

        if (server.Users.Default is { IsEnabled: true, Selectors: [{ HasAllKeys: true, ChannelRules: "" }] })
        {
            server.Log.DefaultUserLacksChannels();
        }
    }

    /// <summary>Reads the users, the default one included.</summary>
    /// <exception cref="RuleException">The message names the lines at fault.</exception>
    public List<UserChange> Read()
    {
        var users = FilePath is null
            ? _settings.Lines.Select(ReadLine).ToDictionary(user => user.Name, StringComparer.Ordinal)
            : UserFile.Read(FilePath, Reader);
        users[User.DefaultName] = users.TryGetValue(User.DefaultName, out var declared) ? Completed(WithPassword(declared)) : PlainDefault;
        return [.. users.Values.Select(user => new UserChange(user.Name, user))];
    }

    /// <summary>Changes this server's own users. An outdated <c>requirepass</c> goes, so that CONFIG REWRITE does not keep it.</summary>
    public void Change(IReadOnlyList<UserChange> changes)
    {
        server.Users.ChangeOwn(changes);
        if (FilePath is null && !server.Users.Default.Passwords.Hashes.Contains(Passwords.HashOf(Password)))
        {
            server.Settings.Password = "";
        }
    }

    /// <summary>Makes a new <c>requirepass</c> the only password of the default user.</summary>
    /// <exception cref="SettingException">The group has other passwords for that user.</exception>
    public void Require(string password)
    {
        var (users, bytes) = (server.Users, ByteText.Encode(password));
        if (users.OfGroup.Find(User.DefaultName) is { KeepsPasswords: false }
            && !users.Default.Passwords.Hashes.Contains(Passwords.HashOf(bytes)))
        {
            throw new SettingException("the group keeps the passwords of the default user: add this one by ACL SETUSER first");
        }

        users.ChangeOwn([new UserChange(User.DefaultName, users.Own[User.DefaultName] with { Passwords = Passwords.Required(bytes) })]);
    }

    /// <summary>Returns the lines for redis.conf. The default user needs none while <c>requirepass</c> says all about it.</summary>
    public IEnumerable<string> LinesToRewrite() => FilePath is not null ? [] :
        from line in server.Users.Own.Values.Select(LineOf).Order(StringComparer.Ordinal)
        where line != PlainDefault.Line
        select string.Join(' ', AclText.WordsOf(line).Select(word => ConfigurationLine.Quoted(ByteText.Decode(AclText.Encode(word)))));

    /// <summary>A locked default user says so, since <see cref="Completed"/> would open it at the next start.</summary>
    private static string LineOf(User user) =>
        user.Name == User.DefaultName && user.Passwords.AreSameAs(Passwords.None) ? $"{user.Line} resetpass" : user.Line;

    /// <summary>Adds the rules that a <see cref="PlainUserLine"/> implies if there is no other user.</summary>
    private User Completed(User user)
    {
        if (_settings.Lines.Count != 1 || !PlainUserLine.Matches(_settings.Lines.First()))
        {
            return user;
        }

        if (_settings.GrantsChannels is null && !user.IsUnrestricted)
        {
            server.Log.RuleImplied("may use all channels", "&*", "resetchannels");
            user = Reader.Apply(user, ["&*"]);
        }

        // With TLS, a user without a password may be meant for certificates.
        var usesCertificates = server.Settings.Tls.Port != 0 && _settings.CertificateUser != CertificateUser.Off;
        if (user.Passwords.AreSameAs(Passwords.None) && !usesCertificates)
        {
            server.Log.RuleImplied("needs no password", "nopass", "a password");
            user = user with { Passwords = Passwords.Waived };
        }

        return user;
    }

    private User ReadLine(string[] words)
    {
        try
        {
            return Reader.Read(words);
        }
        catch (RuleException problem)
        {
            throw new RuleException($"user {words[0]}: {problem.SafeMessage}");
        }
    }

    /// <summary><c>requirepass</c> overrides <c>nopass</c>, so that a leftover line never opens a server.</summary>
    private User WithPassword(User user)
    {
        if (user.Passwords.Hashes.Contains(Passwords.HashOf(Password)) || (Password.Length == 0 && !_settings.HasSetPassword))
        {
            return user;
        }

        if (user.Passwords.Hashes.IsEmpty || _settings.HasSetPassword)
        {
            return user with { Passwords = Passwords.Required(Password) };
        }

        server.Log.PasswordLeftOut();
        return user;
    }
}
