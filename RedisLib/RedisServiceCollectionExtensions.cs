using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using RedisLib.Telemetry;

namespace RedisLib;

/// <summary>Provides extension methods for registering Redis connections in an <see cref="IServiceCollection"/>.</summary>
public static class RedisServiceCollectionExtensions
{
    /// <summary>
    /// Registers an <see cref="IRedisConnection"/> for the mode specified by <c>Redis:Mode</c>. See <see cref="RedisSettings"/>.
    /// </summary>
    /// <exception cref="RedisConfigurationException">
    /// A setting is missing or invalid. The exception is thrown at startup, not on first use.
    /// </exception>
    public static IServiceCollection AddRedisService(this IServiceCollection services, IConfiguration configuration) =>
        services.AddRedisService(RedisSettings.Read(configuration));

    /// <summary>
    /// Registers an <see cref="IRedisConnection"/> for the named connection string, such as that of a topology referenced in the AppHost.
    /// See <see cref="RedisSettings.Read(IConfiguration, string)"/>.
    /// </summary>
    /// <inheritdoc cref="AddRedisService(IServiceCollection, IConfiguration)" path="/exception"/>
    public static IServiceCollection AddRedisService(
        this IServiceCollection services, IConfiguration configuration, string connectionName) =>
        services.AddRedisService(RedisSettings.Read(configuration, connectionName));

    /// <summary>Registers an <see cref="IRedisConnection"/> with the specified options.</summary>
    /// <inheritdoc cref="AddRedisService(IServiceCollection, IConfiguration)" path="/exception"/>
    public static IServiceCollection AddRedisService(this IServiceCollection services, RedisOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(options);
        var valid = options.Validated();
        return services.AddTelemetry().AddSingleton(provider => RedisConnection.Create(valid, provider.GetService<ILoggerFactory>()));
    }

    /// <summary>
    /// Registers an <see cref="IRedisConnection"/> as a keyed service. The key, such as <c>sentinel</c>, is also the name of the connection
    /// string. See <see cref="RedisSettings.Read(IConfiguration, string)"/>.
    /// </summary>
    /// <inheritdoc cref="AddRedisService(IServiceCollection, IConfiguration)" path="/exception"/>
    public static IServiceCollection AddKeyedRedisService(this IServiceCollection services, string key, IConfiguration configuration) =>
        services.AddKeyedRedisService(key, RedisSettings.Read(configuration, key));

    /// <summary>
    /// Registers an <see cref="IRedisConnection"/> as a keyed service. The key is used as the connection name unless the options specify
    /// one.
    /// </summary>
    /// <inheritdoc cref="AddRedisService(IServiceCollection, IConfiguration)" path="/exception"/>
    public static IServiceCollection AddKeyedRedisService(this IServiceCollection services, string key, RedisOptions options)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(options);
        var valid = (options with { Name = options.Name.Length > 0 ? options.Name : key }).Validated();
        return services.AddTelemetry()
            .AddKeyedSingleton(key, (provider, _) => RedisConnection.Create(valid, provider.GetService<ILoggerFactory>()));
    }

    /// <summary>Registers this library's activity source and meter with OpenTelemetry, if the app uses it.</summary>
    internal static IServiceCollection AddTelemetry(this IServiceCollection services) => services
        .ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddSource(RedisTelemetry.ActivitySourceName))
        .ConfigureOpenTelemetryMeterProvider(metrics => metrics.AddMeter(RedisTelemetry.MeterName));
}
