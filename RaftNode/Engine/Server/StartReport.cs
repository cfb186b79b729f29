using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server;

/// <summary>The log messages of a start: the program, its addresses, its persistence and its readiness.</summary>
internal static class StartReport
{
    /// <summary>Logs the beginning of the start.</summary>
    public static void Starting(this ILogger log, ServerConfiguration configuration) => log.Starting(
        ServerVersion.Own,
        ServerVersion.Redis,
        Environment.ProcessId,
        configuration.Server.MainPort,
        configuration.Group.IsOn ? "raft" : "standalone",
        configuration.Snapshots.Folder,
        PersistenceOf(configuration));

    /// <summary>Logs the end of the start. A member of a group has its data only once it learns the commit index.</summary>
    public static void Ready(this ILogger log, ServerConfiguration configuration, long keys, TimeSpan elapsed)
    {
        if (configuration.Group.IsOn)
        {
            log.ReadyInGroup(configuration.Server.MainPort);
        }
        else
        {
            log.Ready(configuration.Server.MainPort, keys, elapsed.TotalSeconds);
        }
    }

    /// <summary>Both may be wanted, and neither.</summary>
    private static string PersistenceOf(ServerConfiguration configuration)
    {
        if (configuration.Group.IsOn)
        {
            return "the group's log and its snapshots";
        }

        var rules = configuration.Snapshots.Rules;
        var kinds = new List<string>();
        if (configuration.Aof.IsOn)
        {
            kinds.Add($"append-only log, appendfsync {SyncName(configuration.Aof.Sync)}");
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
