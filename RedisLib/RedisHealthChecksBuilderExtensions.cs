using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Rejections;

namespace RedisLib;

/// <summary>Registers health checks of topologies.</summary>
public static class RedisHealthChecksBuilderExtensions
{
    /// <summary>A topology that has not described itself by then is not able to serve; probes usually wait for 5 s or more.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>
    /// Adds a check of the topology behind the <see cref="IRedisConnection"/> with this key: unhealthy when it cannot serve its mode,
    /// degraded when it lacks a node or rejects the commands of a cache or of the locks on this connection.
    /// </summary>
    /// <param name="builder">The application's checks.</param>
    /// <param name="connectionName">The key that it is registered under.</param>
    /// <param name="checkName">The name of the check, or null for that of the connection.</param>
    public static IHealthChecksBuilder AddRedisConnection(
        this IHealthChecksBuilder builder, string connectionName, string? checkName = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        return builder.Add(new HealthCheckRegistration(
            checkName ?? connectionName,
            services => new RedisHealthCheck(
                services.GetRequiredKeyedService<IRedisConnection>(connectionName),
                services.GetKeyedService<RejectedCommands>(connectionName),
                services.GetKeyedServices<CommandProbe>(connectionName)),
            HealthStatus.Unhealthy,
            tags: null,
            Timeout));
    }
}
