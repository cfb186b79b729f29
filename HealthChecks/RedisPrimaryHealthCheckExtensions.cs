using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.HealthChecks;
using StackExchange.Redis;

#pragma warning disable IDE0130 // Apps import this namespace implicitly, so the call needs no using directive.
namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Provides an extension method that adapts the health checks of Aspire's Redis client integrations to replication.</summary>
public static class RedisPrimaryHealthCheckExtensions
{
    /// <summary>The name of Aspire's health check. For a keyed client, Aspire appends an underscore and the key.</summary>
    private const string AspireCheckName = "StackExchange.Redis";

    /// <summary>
    /// Replaces the health checks of Aspire's Redis client integrations, which fail if any node is down, with checks that require only the
    /// primary. In a cluster, they require the primary of every shard.
    /// </summary>
    /// <remarks>
    /// You can call this method before or after methods such as <c>AddRedisClient</c>. The checks keep their names, tags, and failure
    /// status. A client whose health check is disabled doesn't get one.
    /// </remarks>
    /// <param name="services">The app's services.</param>
    /// <returns>The same service collection, for chaining.</returns>
    public static IServiceCollection AddRedisPrimaryHealthChecks(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return services.PostConfigure<HealthCheckServiceOptions>(options =>
        {
            foreach (var key in services.Where(one => one.ServiceType == typeof(IConnectionMultiplexer)).Select(one => one.ServiceKey))
            {
                var name = key is null ? AspireCheckName : $"{AspireCheckName}_{key}";
                foreach (var registration in options.Registrations.Where(one => one.Name == name))
                {
                    registration.Factory = provider => new PrimaryHealthCheck(() => key is null
                        ? provider.GetRequiredService<IConnectionMultiplexer>()
                        : provider.GetRequiredKeyedService<IConnectionMultiplexer>(key));
                }
            }
        });
    }
}
