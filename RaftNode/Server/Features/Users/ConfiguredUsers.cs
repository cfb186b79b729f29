using RaftNode.Acl;
using RaftNode.Observability;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Users;

/// <summary>The users of <c>requirepass</c>, of <c>user</c> lines and of <c>aclfile</c>.</summary>
internal sealed class ConfiguredUsers(ServerContext server)
{
    private readonly UserSettings _settings = server.Configuration.Users;

    public RuleReader Reader => new(server.Commands.Whole, _settings.GrantsChannels);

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
        users[User.DefaultName] = users.TryGetValue(User.DefaultName, out var declared) ? WithPassword(declared) : PlainDefault;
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
        from line in server.Users.Own.Values.Select(user => user.Line).Order(StringComparer.Ordinal)
        where line != PlainDefault.Line
        select string.Join(' ', AclText.WordsOf(line).Select(word => ConfigurationLine.Quoted(ByteText.Decode(AclText.Encode(word)))));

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
