using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using RedisTopologies.Resilience;
using RedisTopologies.Resilience.Caches;
using RedisTopologies.Resilience.Connections;

#pragma warning disable IDE0130 // Apps import this namespace implicitly, so the call needs no using directive.
namespace Microsoft.Extensions.Hosting;

/// <summary>Provides an extension method that keeps an app up while its Redis cache is down.</summary>
public static class RedisResilienceExtensions
{
    /// <summary>
    /// Makes StackExchange.Redis connections recover by themselves, and reports the app as degraded while Redis is unavailable. Output
    /// caching, and the cache entries that the options declare disposable, treat a slow or unavailable Redis as a miss.
    /// </summary>
    /// <remarks>
    /// Call this method before the app connects to Redis. You can register clients and caches before or after it, and you can call it
    /// again to set more options.
    /// </remarks>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">The app's builder.</param>
    /// <param name="configure">Sets options after they've been read from the <c>RedisResilience</c> configuration section.</param>
    /// <returns>The same builder, for chaining.</returns>
    public static TBuilder AddRedisResilience<TBuilder>(this TBuilder builder, Action<RedisResilienceOptions>? configure = null)
        where TBuilder : IHostApplicationBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        if (!services.Any(service => service.ServiceType == typeof(ResilienceMetrics)))
        {
            var section = builder.Configuration.GetSection(RedisResilienceOptions.SectionName);
            services.AddOptions<RedisResilienceOptions>().Configure(options => Bind(section, options)).ValidateOnStart();
            services.AddSingleton<IValidateOptions<RedisResilienceOptions>, OptionsValidator>();
            services.AddSingleton<ResilienceMetrics>();
            builder.Metrics.EnableMetrics(ResilienceMetrics.MeterName);
            ConnectionRegistration.Add(services);
            BuildHook.Add(services, CacheRegistration.Add);
            BuildHook.Add(services, ResilientHealthCheck.Add);
        }

        if (configure is not null)
        {
            services.Configure(configure);
        }

        return builder;
    }

    private static void Bind(IConfigurationSection section, RedisResilienceOptions options)
    {
        section.Bind(options, binder => binder.ErrorOnUnknownConfiguration = true);

        // The binder ignores a single value in place of an array.
        string[] arrays = [nameof(options.CacheKeyPrefixes), nameof(options.DisposableCaches), nameof(options.StateKeyWords)];
        if (Array.Find(arrays, name => section[name] is { Length: > 0 }) is { } single)
        {
            throw new InvalidOperationException($"{section.Path}:{single} must be an array. In an environment variable, append __0 to it.");
        }
    }
}
