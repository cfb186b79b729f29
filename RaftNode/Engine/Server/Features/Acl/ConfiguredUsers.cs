using RaftNode.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Acl;

/// <summary>Manages the ACL users defined by <c>requirepass</c>, by <c>user</c> directives and by the <c>aclfile</c>.</summary>
internal sealed class ConfiguredUsers(ServerContext server)
{
    private readonly UserSettings _settings = server.Configuration.Users;

    public RuleParser Parser => new(server.Services.Commands.Full, _settings.GrantsChannels == true);

    /// <summary>
    /// Gets the path of the ACL file, or null if none is configured. A relative path is resolved against the value of <c>dir</c> at
    /// startup.
    /// </summary>
    public string? FilePath { get; } =
        server.Configuration.Users.File is { Length: > 0 } file ? Path.Combine(server.Configuration.Snapshots.DirectoryPath, file) : null;

    private byte[] Password => ByteText.Encode(server.Settings.Password);

    private User PlainDefault => User.Default with { Passwords = Passwords.FromRequirePass(Password) };

    /// <summary>Loads the configured users at startup.</summary>
    /// <exception cref="ConfigurationException">The user configuration is invalid or can't be read.</exception>
    public void Open()
    {
        if (FilePath is not null && _settings.Lines.Count > 0)
        {
            throw new ConfigurationException("aclfile can't be combined with user directives. Move the user directives into the ACL file");
        }

        try
        {
            Change(Read());
        }
        catch (RuleException exception)
        {
            throw new ConfigurationException(AclText.ToDisplayString(exception.Message));
        }

        if (server.Users.Default is { IsEnabled: true, Selectors: [{ HasAllKeys: true, ChannelRules: "" }] })
        {
            server.Log.DefaultUserLacksChannels();
        }
    }

    /// <summary>Reads all configured users, including the default user.</summary>
    /// <exception cref="RuleException">The users are invalid or can't be read. The message identifies the invalid lines.</exception>
    public List<UserChange> Read()
    {
        var users = FilePath is null
            ? _settings.Lines.Select(ReadLine).ToDictionary(user => user.Name, StringComparer.Ordinal)
            : AclFile.Read(FilePath, Parser);
        users[User.DefaultName] = users.TryGetValue(User.DefaultName, out var declared)
            ? AddImpliedRules(WithPassword(declared))
            : PlainDefault;
        return [.. users.Values.Select(user => new UserChange(user.Name, user))];
    }

    /// <summary>
    /// Applies changes to this server's local users. If no ACL file is configured and the default user no longer has the <c>requirepass</c>
    /// password, the setting is cleared so that CONFIG REWRITE doesn't save it.
    /// </summary>
    public void Change(IReadOnlyList<UserChange> changes)
    {
        server.Users.ChangeLocal(changes);
        if (FilePath is null && !server.Users.Default.Passwords.Hashes.Contains(Passwords.ComputeHash(Password)))
        {
            server.Settings.Password = "";
        }
    }

    /// <summary>Replaces the default user's passwords with a new <c>requirepass</c> value.</summary>
    /// <exception cref="SettingException">
    /// The Raft group manages the default user's passwords, and they don't include the new password.
    /// </exception>
    public void SetRequiredPassword(string password)
    {
        var (users, bytes) = (server.Users, ByteText.Encode(password));
        if (users.RaftChanges.Find(User.DefaultName) is { KeepsPasswords: false }
            && !users.Default.Passwords.Hashes.Contains(Passwords.ComputeHash(bytes)))
        {
            throw new SettingException("the Raft group manages the default user's passwords. Add this password with ACL SETUSER first");
        }

        users.ChangeLocal(
            [new UserChange(User.DefaultName, users.Local[User.DefaultName] with { Passwords = Passwords.FromRequirePass(bytes) })]);
    }

    /// <summary>
    /// Returns the <c>user</c> directives that CONFIG REWRITE writes to redis.conf. The default user is omitted if <c>requirepass</c> fully
    /// describes it.
    /// </summary>
    public IEnumerable<string> GetRewriteLines() => FilePath is not null ? [] :
        from line in server.Users.Local.Values.Select(FormatLine).Order(StringComparer.Ordinal)
        where line != PlainDefault.Line
        select string.Join(' ', AclText.Split(line).Select(word => ConfigurationLine.Quote(ByteText.Decode(AclText.Encode(word)))));

    /// <summary>
    /// Formats a user as a <c>user</c> directive. If the default user has neither a password nor <c>nopass</c>, appends <c>resetpass</c> so
    /// that <see cref="AddImpliedRules"/> doesn't make it passwordless on the next startup.
    /// </summary>
    private static string FormatLine(User user) =>
        user.Name == User.DefaultName && user.Passwords.IsSameAs(Passwords.None) ? $"{user.Line} resetpass" : user.Line;

    /// <summary>
    /// Adds the channel and <c>nopass</c> rules that are implied when the only <c>user</c> directive is a
    /// <see cref="UnrestrictedUserLine"/>.
    /// </summary>
    private User AddImpliedRules(User user)
    {
        if (_settings.Lines.Count != 1 || !UnrestrictedUserLine.Matches(_settings.Lines.First()))
        {
            return user;
        }

        if (_settings.GrantsChannels is null && !user.IsUnrestricted)
        {
            server.Log.RuleImplied("may use all channels", "&*", "resetchannels");
            user = Parser.Apply(user, ["&*"]);
        }

        // With TLS, a user without a password may be intended for client certificate authentication.
        var usesCertificates = server.Settings.Tls.Port != 0 && _settings.CertificateUser != CertificateUser.Off;
        if (user.Passwords.IsSameAs(Passwords.None) && !usesCertificates)
        {
            server.Log.RuleImplied("needs no password", "nopass", "a password");
            user = user with { Passwords = Passwords.NoPass };
        }

        return user;
    }

    private User ReadLine(string[] words)
    {
        try
        {
            return Parser.Read(words);
        }
        catch (RuleException exception)
        {
            throw new RuleException($"user {words[0]}: {exception.SafeMessage}");
        }
    }

    /// <summary>
    /// Applies <c>requirepass</c> to the declared default user. The setting overrides <c>nopass</c>, so a leftover <c>user</c> directive
    /// can't disable authentication.
    /// </summary>
    private User WithPassword(User user)
    {
        if (user.Passwords.Hashes.Contains(Passwords.ComputeHash(Password)) || (Password.Length == 0 && !_settings.HasSetPassword))
        {
            return user;
        }

        if (user.Passwords.Hashes.IsEmpty || _settings.HasSetPassword)
        {
            return user with { Passwords = Passwords.FromRequirePass(Password) };
        }

        server.Log.PasswordLeftOut();
        return user;
    }
}
