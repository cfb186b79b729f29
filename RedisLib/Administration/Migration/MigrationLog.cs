using Microsoft.Extensions.Logging;

namespace RedisLib.Administration.Migration;

/// <summary>Defines the log messages for migration progress and recovery (event IDs 2100 to 2109).</summary>
internal static partial class MigrationLog
{
    [LoggerMessage(2100, LogLevel.Information, "Migration from {Source} to {Target}: {Progress}")]
    public static partial void MigrationProgressed(this ILogger logger, string source, string target, MigrationProgress progress);

    [LoggerMessage(2101, LogLevel.Warning, "{Topology}: a migration was interrupted during its switch, so this connection recovers it")]
    public static partial void RecoveringSwitch(this ILogger logger, string topology);

    [LoggerMessage(2102, LogLevel.Error, "{Topology}: the interrupted switch can't be recovered. Run the migration again. {Reason}")]
    public static partial void SwitchNotRecovered(this ILogger logger, string topology, string reason);

    [LoggerMessage(2103, LogLevel.Error, "{Topology}: the migration is not followed: {Reason}")]
    public static partial void MigrationNotFollowed(this ILogger logger, string topology, string reason);
}
