using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience;

/// <summary>Runs the primary health check in place of Aspire's, and reports a slow or unavailable Redis as degraded.</summary>
internal sealed class ResilientHealthCheck(Func<IHealthCheck> primary, Func<IHealthCheck> original, TimeSpan timeout) : IHealthCheck
{
    /// <summary>The time after which the app is degraded. A Kubernetes probe fails after one second by default.</summary>
    private static readonly TimeSpan DegradedTimeout = TimeSpan.FromMilliseconds(600);

    /// <summary>The time after which an app that requires Redis is unhealthy. It's the primary health check's own limit.</summary>
    private static readonly TimeSpan UnhealthyTimeout = TimeSpan.FromSeconds(3);

    private Task<HealthCheckResult>? _running;
    private bool _hadPrimary;

    public static void Add(IServiceCollection services)
    {
        ConditionalWeakTable<HealthCheckRegistration, Func<IServiceProvider, IHealthCheck>> originals = [];
        services.PostConfigure<HealthCheckServiceOptions>(
            health => health.Registrations.ToList().ForEach(registration => originals.AddOrUpdate(registration, registration.Factory)));
        services.AddRedisPrimaryHealthChecks().AddOptions<HealthCheckServiceOptions>().PostConfigure<IServiceProvider>((health, provider) =>
        {
            var isRequired = provider.GetRequiredService<IOptions<RedisResilienceOptions>>().Value.RequireRedis;
            foreach (var registration in health.Registrations)
            {
                var replacement = registration.Factory;
                if (originals.TryGetValue(registration, out var before) && !ReferenceEquals(before, replacement))
                {
                    var check = new ResilientHealthCheck(
                        () => replacement(provider), () => before(provider), isRequired ? UnhealthyTimeout : DegradedTimeout);
                    registration.Factory = _ => check;
                    if (!isRequired && registration.FailureStatus == HealthStatus.Unhealthy)
                    {
                        registration.FailureStatus = HealthStatus.Degraded;
                    }
                }
            }
        });
    }

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // Callers share a running check, because each one blocks a thread while the client first connects.
        var check = _running is { IsCompleted: false } running ? running : _running = CheckAsync(context);
        try
        {
            return await check.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, "Redis didn't respond in time.");
        }
    }

    /// <summary>
    /// Runs the primary health check. Falls back to the original check if the client has never reached a primary, because the app might
    /// connect to a replica intentionally.
    /// </summary>
    private async Task<HealthCheckResult> CheckAsync(HealthCheckContext context)
    {
        var result = await primary().CheckHealthAsync(context, CancellationToken.None).ConfigureAwait(false);
        _hadPrimary |= result.Status == HealthStatus.Healthy;
        return _hadPrimary
            ? result
            : await Task.Run(() => original().CheckHealthAsync(context, CancellationToken.None)).ConfigureAwait(false);
    }
}
