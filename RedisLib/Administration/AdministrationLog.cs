using Microsoft.Extensions.Logging;
using RedisLib.Administration.Migration;

namespace RedisLib.Administration;

/// <summary>Defines the log messages for topology administration.</summary>
internal static partial class AdministrationLog
{
    [LoggerMessage(2001, LogLevel.Debug, "{Node}: {Step}")]
    public static partial void Step(this ILogger logger, RedisEndpoint node, string step);

    [LoggerMessage(2002, LogLevel.Information, "The {Topology} topology is ready. Masters: {Masters}")]
    public static partial void Formed(this ILogger logger, string topology, string masters);

    [LoggerMessage(2003, LogLevel.Information, "The {Topology} topology failed over from {OldMaster} to {NewMaster}")]
    public static partial void FailedOver(this ILogger logger, string topology, RedisEndpoint oldMaster, RedisEndpoint newMaster);

    [LoggerMessage(2004, LogLevel.Warning, "Failed to save the new role of {Node} to its configuration file: {Reason}")]
    public static partial void ConfigurationNotSaved(this ILogger logger, RedisEndpoint node, string reason);

    [LoggerMessage(2006, LogLevel.Warning, "Failed to restore the original replica-priority of {Node}: {Reason}")]
    public static partial void PriorityNotRestored(this ILogger logger, RedisEndpoint node, string reason);

    [LoggerMessage(2008, LogLevel.Information, "Migration from {Source} to {Target}: {Phase}")]
    public static partial void MigrationReached(this ILogger logger, string source, string target, MigrationPhase phase);

    [LoggerMessage(2009, LogLevel.Warning, "The switchover failed and will be retried: {Reason}")]
    public static partial void SwitchFailed(this ILogger logger, string reason);

    [LoggerMessage(2010, LogLevel.Warning, "{Node} is not synchronized with the new master {Master} yet: {Reason}")]
    public static partial void ReplicaNotSynchronized(this ILogger logger, RedisEndpoint node, RedisEndpoint master, string reason);
}
