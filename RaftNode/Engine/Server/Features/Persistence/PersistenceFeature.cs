using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Provides persistence through RDB snapshots and the append-only file (AOF).</summary>
internal sealed class PersistenceFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
        [.. AofSettingRows.Of(configuration.Aof), .. SnapshotSettingRows.Of(configuration.Snapshots, configuration.Rdb)];

    public override FeatureParts Join(ServerContext server)
    {
        var storage = new FileStorage(server);
        var (saver, log) = (storage.Saver, storage.AppendOnlyLog);
        server.News.Cleared += storage.Saver.DataCleared;
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(
                new SnapshotCommands(saver, server.Snapshots).Rows, new AofCommands(log).Rows, new ShutdownCommand(storage.Shutdown).Rows),
            Debugging = [.. new SnapshotDebugging(saver, server.Log).Subcommands, .. new AofDebugging(log, server.Log).Subcommands],
            Info = [new PersistenceSection(saver, server.Snapshots.Progress, log, () => server.IsLoading).Section],
            Storage = storage,
            Open = storage.Open,
            Tick = storage.Tick,
        };
    }
}
