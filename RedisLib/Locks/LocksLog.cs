using Microsoft.Extensions.Logging;

namespace RedisLib.Locks;

/// <summary>Defines the log messages for distributed locks.</summary>
internal static partial class LocksLog
{
    [LoggerMessage(
        EventId = 400,
        Level = LogLevel.Warning,
        Message = "{Topology}: this user may use only a prefix of the keys, so its locks do not exclude applications without that instance "
            + "name. Give the instance name to AddRedisLocks in every application that shares these locks.")]
    public static partial void HeldWithinPrefixOnly(ILogger logger, string topology);
}
