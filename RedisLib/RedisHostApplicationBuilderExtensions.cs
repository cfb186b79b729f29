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

/// <summary>
/// Puts ASP.NET's own parts on a topology. All that name the same connection share one, with the application's own
/// <see cref="IRedisConnection"/> of that name if there is one; its health check is registered with it.
/// </summary>
public static class RedisHostApplicationBuilderExtensions
{
    /// <summary>
    /// Registers <see cref="IDistributedCache"/>, which sessions and, as their second level, HybridCache use. It reads and writes the
    /// entries of Microsoft.Extensions.Caching.StackExchangeRedis.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">
    /// The name of the connection string, such as that of a topology that the AppHost refers to; see <see cref="RedisSettings"/>.
    /// </param>
    /// <param name="instanceName">Stands before each key, so that several applications share a topology: <c>shop:</c>.</param>
    /// <exception cref="RedisConfigurationException">
    /// A setting is missing or wrong. This is thrown at start-up, not by the first call.
    /// </exception>
    public static IHostApplicationBuilder AddRedisDistributedCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddSingleton<IDistributedCache>(services => new RedisDistributedCache(
            services.Observed(connectionName, "The distributed cache", static (_, error) => RedisDistributedCache.LacksOptions(error)),
            instanceName,
            services.Clock()));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>
    /// Registers a <see cref="HybridCache"/> whose replacements and removals reach the memory of all instances, on a Raft group before
    /// they return. A missing entry is computed once for all instances. <c>AddHybridCache</c> sets its options and serializers.
    /// </summary>
    /// <remarks>Unless <c>Redis:NearCache</c> is set, it has a connection of its own, with a near cache of the default size.</remarks>
    /// <inheritdoc cref="AddRedisDistributedCache"/>
    public static IHostApplicationBuilder AddRedisHybridCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddHybridCache();
        object connectionKey = connectionName;
        if (RedisSettings.Read(builder.Configuration, connectionName) is { NearCache: null } options)
        {
            // A near cache on the shared connection would change how fresh sessions and the application's own reads are.
            connectionKey = (typeof(HybridCache), connectionName);
            builder.Services.TryAddKeyedSingleton(connectionKey, (services, _) =>
            {
                // The application may have registered the shared connection itself, with a password or TLS that is in no setting.
                var shared = services.Connection(connectionName);
                var actual = (shared as TopologyConnection)?.Options ?? (shared as MigratingConnection)?.Options ?? options;
                return actual.NearCache is null
                    ? RedisConnection.Create(actual with { NearCache = new() }, services.GetService<ILoggerFactory>())
                    : shared;
            });
        }

        builder.Services.TryAddSingleton(
            services => new HeldEntries(services.GetRequiredService<IOptions<MemoryCacheOptions>>().Value.Clock));
        builder.Services.Replace(ServiceDescriptor.Singleton<HybridCache>(services => ContextOverload.CreateCache(
            new ObservedConnection(services.Connection(connectionKey), nameof(HybridCache), services.Rejected(connectionName)),
            instanceName,
            services.Clock(),
            services)));
        builder.Services.AddKeyedSingleton(connectionName, (services, _) =>
            new CommandProbe(services.Observed(connectionName, nameof(HybridCache)), EntryStore.ScriptProbe(instanceName)));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>Registers output caching with its responses on a topology; <c>app.UseOutputCache()</c> turns it on.</summary>
    /// <inheritdoc cref="AddRedisDistributedCache"/>
    public static IHostApplicationBuilder AddRedisOutputCache(
        this IHostApplicationBuilder builder, string connectionName, string instanceName = "")
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddOutputCache().AddSingleton<IOutputCacheStore>(services => new RedisOutputCacheStore(
            services.Observed(connectionName, "The output cache", static (command, _) => command == ServerClock.Time),
            instanceName,
            services.Clock()));
        builder.Services.AddKeyedSingleton(connectionName, new CacheInstance(instanceName));
        return builder;
    }

    /// <summary>Registers <see cref="RedisLocks"/>.</summary>
    /// <inheritdoc cref="AddRedisDistributedCache" path="/exception"/>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name of the connection string. Only those of Raft groups keep locks that protect data.</param>
    public static IHostApplicationBuilder AddRedisLocks(this IHostApplicationBuilder builder, string connectionName) =>
        builder.AddRedisLocks(connectionName, instanceName: "");

    /// <summary>Registers <see cref="RedisLocks"/> with an <see cref="RedisLocks.InstanceName"/>.</summary>
    /// <inheritdoc cref="AddRedisDistributedCache" path="/exception"/>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name of the connection string.</param>
    /// <param name="instanceName">Stands before the name of each lock, so that several applications share a topology: <c>shop:</c>.</param>
    public static IHostApplicationBuilder AddRedisLocks(this IHostApplicationBuilder builder, string connectionName, string instanceName)
    {
        ArgumentNullException.ThrowIfNull(instanceName);
        builder.AddConnection(connectionName).AddSingleton(services => new RedisLocks(
            services.Observed(connectionName, nameof(RedisLocks), static (_, error) => LockClaim.IsKeyDenied(error)), services.Clock())
        {
            InstanceName = instanceName,
            Logger = services.GetService<ILogger<RedisLocks>>(),
            CacheInstanceNames = [.. services.GetKeyedServices<CacheInstance>(connectionName).Select(cache => cache.Name)],
        });
        return builder;
    }

    private static IRedisConnection Connection(this IServiceProvider services, object key) =>
        services.GetRequiredKeyedService<IRedisConnection>(key);

    private static RejectedCommands Rejected(this IServiceProvider services, string name) =>
        services.GetRequiredKeyedService<RejectedCommands>(name);

    /// <summary>Returns the shared connection for one feature, whose rejected commands are logged and degrade the health check.</summary>
    private static ObservedConnection Observed(
        this IServiceProvider services, string name, string feature, Func<RedisCommand, RedisServerException, bool>? isExpected = null) =>
        new(services.Connection(name), feature, services.Rejected(name), isExpected);

    private static TimeProvider Clock(this IServiceProvider services) => services.GetService<TimeProvider>() ?? TimeProvider.System;

    /// <summary>Registers the connection that all parts of this name share, once.</summary>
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
            name, provider.Clock(), provider.GetService<ILogger<RejectedCommands>>() ?? NullLogger<RejectedCommands>.Instance));
        services.AddHealthChecks().AddRedisConnection(name, $"RedisLib_{name}");
        return services;
    }

    /// <summary>Marks in an application's services that a connection is registered with all that belongs to it.</summary>
    private sealed record SharedConnection(string Name);

    /// <summary>The instance name of a cache, registered for the locks of the same connection.</summary>
    private sealed record CacheInstance(string Name);
}
