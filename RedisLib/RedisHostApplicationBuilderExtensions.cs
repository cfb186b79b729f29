using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RedisLib.Caching;
using RedisLib.Caching.Hybrid;
using RedisLib.Locks;
using RedisLib.Migrating;
using RedisLib.Rejections;
using RedisLib.Routing;

namespace RedisLib;

/// <summary>Provides extension methods for registering Redis-backed caches and distributed locks.</summary>
/// <remarks>
/// Features registered with the same connection name share one connection and one health check. If the app has registered its own
/// <see cref="IRedisConnection"/> with that name, that connection is used.
/// </remarks>
public static class RedisHostApplicationBuilderExtensions
{
    /// <summary>
    /// Registers a Redis-backed <see cref="IDistributedCache"/>, which is used by session state and as the secondary cache of HybridCache.
    /// Entries are compatible with Microsoft.Extensions.Caching.StackExchangeRedis.
    /// </summary>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">
    /// The name of the connection string, such as the name of a topology referenced in the AppHost. See <see cref="RedisSettings"/>.
    /// </param>
    /// <param name="instanceName">A key prefix, such as <c>shop:</c>, that lets multiple apps share a topology.</param>
    /// <exception cref="RedisConfigurationException">
    /// A setting is missing or invalid. The exception is thrown at startup, not on first use.
    /// </exception>
    public static IHostApplicationBuilder AddRedisDistributedCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddSingleton<IDistributedCache>(services => new RedisDistributedCache(
            services.GetObservedConnection(connectionName, "The distributed cache", RedisDistributedCache.HasFallback),
            instanceName,
            services.GetTimeProvider()));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>
    /// Registers a <see cref="HybridCache"/> that propagates updates and removals to the in-memory cache of every app instance. On a Raft
    /// group, propagation completes before the call returns. A missing entry is normally computed by only one instance while the others
    /// wait.
    /// </summary>
    /// <remarks>
    /// Call <c>AddHybridCache</c> to configure options and serializers. Unless <c>Redis:NearCache</c> is set, the cache opens a dedicated
    /// connection with a near cache of the default size.
    /// </remarks>
    /// <inheritdoc cref="AddRedisDistributedCache"/>
    public static IHostApplicationBuilder AddRedisHybridCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddHybridCache();
        object connectionKey = connectionName;
        if (RedisSettings.Read(builder.Configuration, connectionName) is { NearCache: null } options)
        {
            // Use a separate connection. A near cache on the shared one could make session state and the app's own reads stale.
            connectionKey = (typeof(HybridCache), connectionName);
            builder.Services.TryAddKeyedSingleton(connectionKey, (services, _) =>
            {
                // Copy the shared connection's options. The app may have set a password or TLS in code instead of in configuration.
                var shared = services.GetConnection(connectionName);
                var actual = (shared as TopologyConnection)?.Options ?? (shared as MigratingConnection)?.Options ?? options;
                return actual.NearCache is null
                    ? RedisConnection.Create(actual with { NearCache = new() }, services.GetService<ILoggerFactory>())
                    : shared;
            });
        }

        builder.Services.TryAddSingleton(
            services => new LocalEntryTracker(services.GetRequiredService<IOptions<MemoryCacheOptions>>().Value.Clock));
        builder.Services.Replace(ServiceDescriptor.Singleton<HybridCache>(services => new RedisHybridCache(
            new ObservedConnection(
                services.GetConnection(connectionKey), nameof(HybridCache), services.GetRejectedCommands(connectionName)),
            instanceName,
            services.GetTimeProvider(),
            services)));
        builder.Services.AddKeyedSingleton(connectionName, (services, _) =>
            new CommandProbe(services.GetObservedConnection(connectionName, nameof(HybridCache)), EntryStore.ScriptProbe(instanceName)));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>
    /// Registers output caching that stores responses in Redis. Call <c>app.UseOutputCache()</c> to enable the middleware.
    /// </summary>
    /// <inheritdoc cref="AddRedisDistributedCache"/>
    public static IHostApplicationBuilder AddRedisOutputCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddOutputCache().AddSingleton<IOutputCacheStore>(services => new RedisOutputCacheStore(
            services.GetObservedConnection(connectionName, "The output cache", static (command, _) => command == ServerClock.Time),
            instanceName,
            services.GetTimeProvider()));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>Registers <see cref="RedisLocks"/> as a singleton.</summary>
    /// <inheritdoc cref="AddRedisDistributedCache" path="/exception"/>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">The name of the connection string. Use a Raft group if the locks must protect data integrity.</param>
    public static IHostApplicationBuilder AddRedisLocks(this IHostApplicationBuilder builder, string connectionName) =>
        builder.AddRedisLocks(connectionName, instanceName: "");

    /// <summary>Registers <see cref="RedisLocks"/> as a singleton with the specified <see cref="RedisLocks.InstanceName"/>.</summary>
    /// <inheritdoc cref="AddRedisDistributedCache" path="/exception"/>
    /// <param name="builder">The application builder.</param>
    /// <param name="connectionName">The name of the connection string.</param>
    /// <param name="instanceName">A lock name prefix, such as <c>shop:</c>, that lets multiple apps share a topology.</param>
    public static IHostApplicationBuilder AddRedisLocks(this IHostApplicationBuilder builder, string connectionName, string instanceName)
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddSingleton(services => new RedisLocks(
            services.GetObservedConnection(connectionName, nameof(RedisLocks), static (_, error) => LockClaim.IsKeyDenied(error)),
            services.GetTimeProvider())
        {
            InstanceName = instanceName,
            Logger = services.GetService<ILogger<RedisLocks>>(),
            CacheInstanceNames = [.. services.GetKeyedServices<CacheInstance>(connectionName).Select(cache => cache.Name)],
        });
        return builder;
    }

    private static IRedisConnection GetConnection(this IServiceProvider services, object key) =>
        services.GetRequiredKeyedService<IRedisConnection>(key);

    private static RejectedCommands GetRejectedCommands(this IServiceProvider services, string name) =>
        services.GetRequiredKeyedService<RejectedCommands>(name);

    /// <summary>Wraps the shared connection so that a feature's rejected commands are logged and reported by the health check.</summary>
    private static ObservedConnection GetObservedConnection(
        this IServiceProvider services, string name, string feature, Func<RedisCommand, RedisServerException, bool>? isExpected = null) =>
        new(services.GetConnection(name), feature, services.GetRejectedCommands(name), isExpected);

    private static TimeProvider GetTimeProvider(this IServiceProvider services) =>
        services.GetService<TimeProvider>() ?? TimeProvider.System;

    /// <summary>Registers the shared connection with the given name, unless it is already registered.</summary>
    private static IServiceCollection AddConnection(this IHostApplicationBuilder builder, string name)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        var services = builder.Services;
        if (services.Any(service => service.ImplementationInstance is SharedConnection shared && shared.Name == name))
        {
            return services;
        }

        services.AddTelemetry().AddSingleton(new SharedConnection(name));
        var options = RedisSettings.Read(builder.Configuration, name);
        services.TryAddKeyedSingleton(name, (provider, _) => provider.GetService<IRedisConnection>() is { } own && own.Name == name
            ? own
            : RedisConnection.Create(options, provider.GetService<ILoggerFactory>()));
        services.AddKeyedSingleton(name, (provider, _) => new RejectedCommands(
            name, provider.GetTimeProvider(), provider.GetService<ILogger<RejectedCommands>>() ?? NullLogger<RejectedCommands>.Instance));
        services.AddHealthChecks().AddRedisConnection(name, $"RedisLib_{name}");
        return services;
    }

    /// <summary>A marker service that indicates that the named connection and its supporting services are registered.</summary>
    private sealed record SharedConnection(string Name);

    /// <summary>Holds a cache's instance name so that locks on the same connection can look up the cache's key prefix.</summary>
    private sealed record CacheInstance(string Name);
}
