using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Provides persistence through RDB snapshots and the append-only file (AOF).</summary>
internal sealed class PersistenceFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        [.. AofSettingDefinitions.Create(
            configuration.Aof), .. SnapshotSettingDefinitions.Create(configuration.Snapshots, configuration.Rdb)];

    public override FeatureParts Attach(ServerContext server)
    {
        var storage = new FileStorage(server);
        var (saver, log) = (storage.Saver, storage.AppendOnlyLog);
        server.KeyspaceEvents.Cleared += storage.Saver.OnDataCleared;
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(
                new SnapshotCommands(saver, server.Snapshots).Definitions,
                new AofCommands(log).Definitions,
                new ShutdownCommand(storage.Shutdown).Definitions),
            Debugging = [.. new DebugSnapshotCommands(saver, server.Log).Subcommands, .. new DebugAofCommands(log, server.Log).Subcommands],
            Info = [new PersistenceSection(saver, server.Snapshots.Progress, log, () => server.IsLoading).Section],
            Storage = storage,
            Open = storage.Open,
            Tick = storage.Tick,
        };
    }
}
