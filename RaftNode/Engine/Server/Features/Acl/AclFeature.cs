using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Acl;

/// <summary>Loads the ACL users from the configuration and provides the ACL command and its settings.</summary>
internal sealed class AclFeature : Feature
{
    /// <summary>The users defined in the configuration, or null while the settings are being loaded at startup.</summary>
    private ConfiguredUsers? _configured;

    private enum ChannelDefault
    {
        None,
        All,
    }

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration)
    {
        var (users, server) = (configuration.Users, configuration.Server);
        return
        [
            Setting.Text("aclfile", () => users.File, value => users.File = value) with { IsImmutable = true },
            Setting.Number("acllog-max-len", () => users.MaxLogEntries, value => users.MaxLogEntries = value, 0, long.MaxValue),
            Setting.Choice(
                "acl-pubsub-default", [("allchannels", ChannelDefault.All), ("resetchannels", ChannelDefault.None)],
                () => users.GrantsChannels == true ? ChannelDefault.All : ChannelDefault.None,
                value => users.GrantsChannels = value == ChannelDefault.All),
            Setting.Choice(
                "tls-auth-clients-user", [("off", CertificateUser.Off), ("CN", CertificateUser.CommonName), ("URI", CertificateUser.Uri)],
                () => users.CertificateUser, value => users.CertificateUser = value),
            Setting.Text("requirepass", () => server.Password, value => SetPassword(server, value)) with
            {
                IsSecret = true, Phase = SettingPhase.Irreversible,
            },
        ];
    }

    public override FeatureParts Attach(ServerContext server)
    {
        var clients = new AffectedClients(server);
        _configured = new ConfiguredUsers(server);
        server.Users.Changed = clients.Update;
        server.SettingsTable.Directives.UserLines = _configured.GetRewriteLines;
        var definitions = new AclDefinitions(
            new AclReadCommands(server), new AclWriteCommands(server, _configured, clients), server.Configuration.Raft.IsEnabled);
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of([definitions.Container]), Open = _configured.Open,
            RemoveSession = server.Authentication.Forget,
        };
    }

    private void SetPassword(ServerSettings server, string password)
    {
        // Setting an empty requirepass to empty again must not remove passwords that were added by ACL rules.
        if (password.Length > 0 || server.Password.Length > 0)
        {
            _configured?.SetRequiredPassword(password);
            server.Password = password;
        }
    }
}
