using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;

namespace RedisTopologies.Resilience;

/// <summary>Runs the primary health check in place of Aspire's, and reports a slow or unavailable Redis as degraded.</summary>
/// <param name="primary">Creates the primary health check.</param>
/// <param name="original">Creates Aspire's health check.</param>
/// <param name="services">The app's services.</param>
/// <param name="failure">The status that the app has configured for a failure.</param>
internal sealed class ResilientHealthCheck(
    Func<IHealthCheck> primary, Func<IHealthCheck> original, IServiceProvider services, HealthStatus failure) : IHealthCheck
{
    /// <summary>The time after which the app is degraded. A Kubernetes probe fails after one second by default.</summary>
    private static readonly TimeSpan DegradedTimeout = TimeSpan.FromMilliseconds(600);

    /// <summary>The time after which an app that requires Redis is unhealthy. It's the primary health check's own limit.</summary>
    private static readonly TimeSpan UnhealthyTimeout = TimeSpan.FromSeconds(3);

    private Task<HealthCheckResult>? _running;
    private Task<bool>? _credentialCheck;
    private bool _hadPrimary;

    public static void Add(IServiceCollection services)
    {
        ConditionalWeakTable<HealthCheckRegistration, Func<IServiceProvider, IHealthCheck>> originals = [];
        services.PostConfigure<HealthCheckServiceOptions>(
            health => health.Registrations.ToList().ForEach(registration => originals.AddOrUpdate(registration, registration.Factory)));
        services.AddRedisPrimaryHealthChecks().AddOptions<HealthCheckServiceOptions>().PostConfigure<IServiceProvider>((health, provider) =>
        {
            var host = provider.GetRequiredService<ConnectionHost>();
            foreach (var registration in health.Registrations)
            {
                var (replacement, failure) = (registration.Factory, registration.FailureStatus);
                if (originals.TryGetValue(registration, out var before) && !ReferenceEquals(before, replacement))
                {
                    var check = new ResilientHealthCheck(() => replacement(provider), () => before(provider), provider, failure);
                    registration.Factory = _ => check;
                    var degrades = !host.Options.RequireRedis && failure == HealthStatus.Unhealthy;
                    registration.FailureStatus = degrades ? HealthStatus.Degraded : failure;
                }
            }
        });
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // Callers share a running check, because each one blocks a thread while the client first connects.
        var check = _running is { IsCompleted: false } running ? running : _running = CheckAsync(context);
        var host = services.GetRequiredService<ConnectionHost>();
        await ((Task)check).WaitAsync(host.Options.RequireRedis ? UnhealthyTimeout : DegradedTimeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        // Aspire names the check of a keyed client NAME_KEY.
        var key = context.Registration.Name.Split('_', 2) is [_, var suffix] ? suffix : "";
        var isRejected = host.Clients.TryGetValue(key, out var watchdog)
            ? watchdog is { IsRejected: true }
            : !check.IsCompleted && await (_credentialCheck ??= Task.Run(() => AddressCheck.IsRejectedAsync(GetSettings(key))))
                .WaitAsync(cancellationToken).ConfigureAwait(false);
        var result = check.IsCompleted
            ? await check.ConfigureAwait(false)
            : new HealthCheckResult(context.Registration.FailureStatus, "Redis didn't respond in time.");
        return isRejected || (watchdog is null && !_hadPrimary && IsConfigurationError(result.Exception))
            ? new(failure, "The client has never connected to Redis. Check its connection string and credentials.", result.Exception)
            : result;
    }

    /// <summary>Returns whether creating the client failed for a reason that Redis's recovery wouldn't fix.</summary>
    private static bool IsConfigurationError(Exception? exception) =>
        exception is InvalidOperationException or ArgumentException || AddressCheck.IsRejection(exception?.InnerException);

    /// <summary>Returns the settings from which Aspire creates a client.</summary>
    private ConfigurationOptions GetSettings(string key) => key.Length == 0
        ? services.GetRequiredService<IOptions<ConfigurationOptions>>().Value
        : services.GetRequiredService<IOptionsMonitor<ConfigurationOptions>>().Get(key);

    /// <summary>
    /// Runs the primary health check. Falls back to the original check if the client has never reached a primary, because the app might
    /// connect to a replica intentionally.
    /// </summary>
    private async Task<HealthCheckResult> CheckAsync(HealthCheckContext context)
    {
        var result = await primary().CheckHealthAsync(context, CancellationToken.None).ConfigureAwait(false);
        _hadPrimary |= result.Status == HealthStatus.Healthy;
        return _hadPrimary || result.Exception is not null
            ? result
            : await Task.Run(() => original().CheckHealthAsync(context, CancellationToken.None)).ConfigureAwait(false);
    }
}
