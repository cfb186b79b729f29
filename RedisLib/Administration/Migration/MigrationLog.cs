using Microsoft.Extensions.Logging;

namespace RedisLib.Administration.Migration;

/// <summary>Defines the log messages for migration progress and recovery (event IDs 2100 to 2109).</summary>
internal static partial class MigrationLog
{
    [LoggerMessage(2100, LogLevel.Information, "Migration from {Source} to {Target}: {Progress}")]
    public static partial void MigrationProgressed(this ILogger logger, string source, string target, MigrationProgress progress);

    [LoggerMessage(2101, LogLevel.Warning, "{Topology}: recovering a migration that was interrupted during its switchover")]
    public static partial void RecoveringSwitch(this ILogger logger, string topology);

    [LoggerMessage(2102, LogLevel.Error, "{Topology}: failed to recover the interrupted switchover. Run the migration again. {Reason}")]
    public static partial void SwitchNotRecovered(this ILogger logger, string topology, string reason);

    [LoggerMessage(2103, LogLevel.Error, "{Topology}: not switching to the migration target: {Reason}")]
    public static partial void MigrationNotFollowed(this ILogger logger, string topology, string reason);
}
