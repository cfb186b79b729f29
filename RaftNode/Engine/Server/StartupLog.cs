using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server;

/// <summary>Writes the startup log messages, which report the version, the port, the persistence settings and readiness.</summary>
internal static class StartupLog
{
    /// <summary>Logs that the server is starting.</summary>
    public static void Starting(this ILogger log, ServerConfiguration configuration) => log.Starting(
        ServerVersion.Current,
        ServerVersion.Redis,
        Environment.ProcessId,
        configuration.Server.MainPort,
        configuration.Raft.IsEnabled ? "raft" : "standalone",
        configuration.Snapshots.DirectoryPath,
        DescribePersistence(configuration));

    /// <summary>
    /// Logs that the server is ready. A Raft node doesn't log its key count, because its data is complete only after it learns the commit
    /// index.
    /// </summary>
    public static void Ready(this ILogger log, ServerConfiguration configuration, long keys, TimeSpan elapsed)
    {
        if (configuration.Raft.IsEnabled)
        {
            log.ReadyInGroup(configuration.Server.MainPort);
        }
        else
        {
            log.Ready(configuration.Server.MainPort, keys, elapsed.TotalSeconds);
        }
    }

    /// <summary>
    /// Describes the configured persistence. A standalone server can use an append-only file, snapshots, both or neither.
    /// </summary>
    private static string DescribePersistence(ServerConfiguration configuration)
    {
        if (configuration.Raft.IsEnabled)
        {
            return "Raft log and snapshots";
        }

        var rules = configuration.Snapshots.Rules;
        var kinds = new List<string>();
        if (configuration.Aof.IsEnabled)
        {
            kinds.Add($"append-only file, appendfsync {SyncName(configuration.Aof.Sync)}");
        }

        if (rules.All.Count > 0)
        {
            kinds.Add($"snapshots, save {rules}");
        }

        return kinds.Count == 0 ? "none" : string.Join("; ", kinds);
    }

    private static string SyncName(AofSync sync) => sync switch
    {
        AofSync.Always => "always",
        AofSync.EverySecond => "everysec",
        _ => "no",
    };
}
