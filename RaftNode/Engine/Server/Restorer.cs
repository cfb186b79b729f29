using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Backups;
using RaftNode.Backups.Layout;
using RaftNode.Backups.Restoring;
using RaftNode.Backups.Stores;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Server.Configuration;

namespace RaftNode.Server;

/// <summary>
/// Implements <c>--restore</c>, which replays a backup in a server that has no listeners and saves the data as the first node of a new Raft
/// group.
/// </summary>
internal static class Restorer
{
    /// <summary>
    /// The maximum time to wait for the snapshot writer thread between steps, in milliseconds. The thread normally wakes the poller sooner.
    /// </summary>
    private const int WriterWaitMilliseconds = 100;

    /// <summary>Lists or restores backups. The backup itself is never modified.</summary>
    /// <exception cref="IOException">The backup can't be read, or it can't be restored to the data directory.</exception>
    public static void Run(IEnumerable<string> arguments, TextWriter output, CloudStoreFactory? cloudStores = null)
    {
        var options = RestoreOptions.Read(arguments);

        // Disable the save rules. Otherwise a replayed FLUSHALL would write an RDB file.
        var setup = ServerSetup.Read(CommandLine.Read([.. options.Settings, "--raft.enabled", "yes", "--save", ""]));

        // Reject ignored options. If a misspelled --until were ignored, the restore would include the mistake that the user wants to undo.
        if (setup.IgnoredSettings.FirstOrDefault(line =>
            line.Origin.StartsWith("option", StringComparison.Ordinal)) is { Origin: { } unknown })
        {
            throw new ConfigurationException($"{unknown}: unknown option. --restore accepts --until, --list and server settings");
        }

        using var archive = new BackupArchive(options.Location, StoreVariables.FromEnvironment, cloudStores);
        var groups = List(archive, options.Group);
        var list = string.Join(Environment.NewLine, groups.Select(group => $"{options.Location}/{group.Id}: {group.Catalog}"));
        switch (groups)
        {
            case []:
                throw new BackupException($"No backup was found at {options.Location}/{options.Group}. Specify the raft.backup location");
            case not null when options.ListOnly:
                output.WriteLine(list);
                break;
            case [var (id, catalog)]:
                Run(setup, archive, id, catalog, options.Until, output);
                break;
            default:
                throw new BackupException($"Found backups of several Raft groups. Pass one to --restore:{Environment.NewLine}{list}");
        }
    }

    /// <summary>Returns the backups at the location, oldest first.</summary>
    private static List<(string Id, BackupCatalog Catalog)> List(BackupArchive archive, string? group)
    {
        var groups = new Dictionary<string, List<BackupObject>>(StringComparer.Ordinal);
        archive.ListAsync(group, found =>
        {
            if (found.Name.Split('/')[0] is var id && BackupObject.IsGroupId(id) && BackupObject.Parse(found.Name) is { } parsed)
            {
                (CollectionsMarshal.GetValueRefOrAddDefault(groups, id, out _) ??= []).Add(parsed);
            }
        }).GetAwaiter().GetResult();
        return [.. groups.Select(entry => (entry.Key, Catalog: new BackupCatalog(entry.Value)))
            .OrderBy(entry => entry.Catalog.LastRun?.Time)];
    }

    private static void Run(ServerSetup setup, BackupArchive archive, string group, BackupCatalog catalog, long? until, TextWriter output)
    {
        if (catalog.FindBases(until) is not [_, ..] snapshots)
        {
            var wanted = until is { } timestamp ? IsoTimestamp.Format(timestamp) : "its latest state";
            throw new BackupException($"The backup cannot be restored to {wanted}: {catalog}. Set --until to a time that it covers");
        }

        RequireNoOtherData(setup.Configuration);
        using var server = RedisServer.Create(setup, TimeProvider.System, NullLogger.Instance);
        var (context, data, reached) = (server.Context, server.Raft.Data, until ?? catalog.LastRun!.Time);
        context.State.Now = reached;
        context.State.Role = context.State.Role with { IsApplyingLog = true };
        using var directory = new RestoreDirectory(server.Raft.DirectoryPath, (ulong)Math.Max(1, setup.Configuration.Raft.Id));
        var replay = new BackupReplay(archive, group, catalog, data, output);
        replay.Execute(replay.Load(snapshots, directory.TemporaryPath), until);
        if (context.Services.RaftFields.Any(field => field.IsDataPartial))
        {
            throw new BackupException(
                $"At {IsoTimestamp.Format(reached)} the Raft group was still importing its master's snapshot. "
                + "Set --until to a different time");
        }

        Save(server, directory.Bootstrap(server.Raft.Endpoints, context.Time));
        directory.Commit();
        output.WriteLine(
            $"Restored {context.Databases.Sum(keys => (long)keys.Count)} keys of group {group} as of {IsoTimestamp.Format(reached)}.");
        output.WriteLine($"{server.Raft.DirectoryPath} contains the only node of the new Raft group {directory.Identity.Cluster}.");
        output.WriteLine("Start a server in that directory with --raft.enabled yes, then add empty servers with RAFT.CLUSTER JOIN.");
    }

    /// <summary>
    /// Throws if the data directory contains the files of a standalone server. A Raft node ignores those files, so their data would appear
    /// to be lost.
    /// </summary>
    private static void RequireNoOtherData(ServerConfiguration configuration)
    {
        string[] names = [configuration.Snapshots.FileName, configuration.Aof.FileName, configuration.Aof.DirectoryName];
        if (names.Select(name => Path.Combine(configuration.Snapshots.DirectoryPath, name)).FirstOrDefault(Path.Exists) is { } path)
        {
            throw new BackupException($"{path} contains existing server data. Move the data or specify a different --dir");
        }
    }

    private static void Save(RedisServer server, ISnapshotTarget target)
    {
        IOException? error = null;
        server.Raft.Data.BeginSnapshot(target, result => error = result.Error);
        var (snapshots, ready) = (server.Context.Snapshots, new (int, Readiness)[1]);
        while (snapshots.IsRunning)
        {
            if (!snapshots.Work() && snapshots.IsRunning)
            {
                server.Context.Poller.Wait(ready, WriterWaitMilliseconds);
            }
        }

        if (error is not null)
        {
            throw new BackupException($"Failed to write the restored data: {error.Message}");
        }
    }
}
