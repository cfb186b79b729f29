using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Registers connection recovery.</summary>
internal static class ConnectionRegistration
{
    public static void Add(IServiceCollection services) => ArgumentNullException.ThrowIfNull(services);
}
