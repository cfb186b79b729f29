using RaftNode.Backups.Copying;
using RaftNode.Backups.Restoring;
using RaftNode.Backups.Stores;
using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Backup;

/// <summary>The server feature that continuously backs up the Raft log and snapshots to a backup store.</summary>
internal sealed class BackupFeature(CloudStoreFactory? cloudStores) : Feature
{
    private readonly BackupSettings _settings = new();

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) => BackupSettingDefinitions.Create(_settings);

    public override FeatureParts Attach(ServerContext server)
    {
        var group = server.Configuration.Raft;
        if (!group.IsEnabled)
        {
            return _settings.Location is null
                ? new FeatureParts()
                : throw new ConfigurationException("raft.backup requires raft.enabled yes, because backups are made from the Raft log");
        }

        var backup = new RaftBackup(server, _settings, cloudStores);
        var command = new BackupCommand(server, backup);
        var parts = new FeatureParts
        {
            Commands = CommandGroup.Cluster.Of([command.Definition]),
            Info = [new InfoSection("Backup", backup.Lines) { IsDefault = backup.IsEnabled }],
            Open = () => RestoreDirectory.RequireNoDraft(server.Services.Raft.Lifecycle.DirectoryPath),
        };
        if (!backup.IsEnabled)
        {
            return parts;
        }

        group.RetainedLogBytes = _settings.BacklogBytes;
        backup.Stepped = command.UnblockReady;
        return parts with
        {
            Open = parts.Open + backup.Open,
            Close = backup.Dispose,
            Tick = backup.Step,
            Alarm = backup.Alarm,
            BackupMetrics = backup.Metrics,
        };
    }
}
