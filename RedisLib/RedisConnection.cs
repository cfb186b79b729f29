using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Migrating;
using RedisLib.Modes;

namespace RedisLib;

/// <summary>Makes connections to topologies.</summary>
public static class RedisConnection
{
    /// <summary>
    /// Makes the connection of the mode that the options name. It connects in the background: calls wait for it within their
    /// deadline. Keep it for the life of the process, and dispose of it at its end.
    /// </summary>
    /// <param name="options">The options.</param>
    /// <param name="loggerFactory">The log, or null for none.</param>
    /// <returns>In <see cref="RedisMode.Cluster"/> also an <see cref="IRedisClusterConnection"/>.</returns>
    /// <exception cref="RedisConfigurationException">An option is missing or out of range.</exception>
    public static IRedisConnection Create(RedisOptions options, ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        var valid = options.Validated();
        var loggers = loggerFactory ?? NullLoggerFactory.Instance;
        return valid.MigrationTarget is null
            ? Connect(valid)
            : new MigratingConnection(valid, Connect, loggers);

        IRedisConnection Connect(RedisOptions side) => TopologyModes.Get(side.Mode).CreateConnection(side, loggers);
    }
}
