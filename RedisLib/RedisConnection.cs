using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Migrating;
using RedisLib.Modes;

namespace RedisLib;

/// <summary>Creates connections to Redis topologies.</summary>
public static class RedisConnection
{
    /// <summary>Creates a connection for the mode specified in the options.</summary>
    /// <remarks>
    /// The connection is established in the background, and calls wait for it until they time out. Reuse the connection for the lifetime of
    /// the process and dispose it at shutdown.
    /// </remarks>
    /// <param name="options">The connection options.</param>
    /// <param name="loggerFactory">The logger factory, or <see langword="null"/> to disable logging.</param>
    /// <returns>The connection. In <see cref="RedisMode.Cluster"/> mode, it implements <see cref="IRedisClusterConnection"/>.</returns>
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
