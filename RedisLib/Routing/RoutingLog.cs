using Microsoft.Extensions.Logging;

namespace RedisLib.Routing;

/// <summary>Defines the log messages for topology connections.</summary>
internal static partial class RoutingLog
{
    [LoggerMessage(3001, LogLevel.Information, "{Topology}: the master is {Master}")]
    public static partial void MasterFound(this ILogger logger, string topology, RedisEndpoint master);

    [LoggerMessage(3002, LogLevel.Warning, "{Topology}: no writable master is available: {Reason}")]
    public static partial void MasterLost(this ILogger logger, string topology, string reason);

    [LoggerMessage(3003, LogLevel.Information, "{Topology}: {Master} now serves slots previously served by {OldMaster}")]
    public static partial void ShardMoved(this ILogger logger, string topology, RedisEndpoint master, RedisEndpoint oldMaster);

    [LoggerMessage(3004, LogLevel.Error, "{Topology}: failed to refresh the topology")]
    public static partial void RoundFailed(this ILogger logger, Exception exception, string topology);

    [LoggerMessage(3010, LogLevel.Information, "{Topology}: the data was migrated to {Master}, and calls are now routed there")]
    public static partial void MigrationFollowed(this ILogger logger, string topology, RedisEndpoint master);

    [LoggerMessage(3011, LogLevel.Warning, "{Topology}: MigrationTarget requires permission to run INFO on both topologies: {Reason}")]
    public static partial void MigrationNotSeen(this ILogger logger, string topology, string reason);
}
