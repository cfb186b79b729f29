using Microsoft.Extensions.Logging;

namespace RedisLib.Locks;

/// <summary>Defines the log messages for distributed locks.</summary>
internal static partial class LocksLog
{
    [LoggerMessage(
        EventId = 400,
        Level = LogLevel.Warning,
        Message = "{Topology}: the ACL user is limited to a key prefix, so its locks don't block apps that don't use that instance "
            + "name. Pass the instance name to AddRedisLocks in every app that shares these locks.")]
    public static partial void HeldWithinPrefixOnly(ILogger logger, string topology);
}
