using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Resilience;

/// <summary>Runs the primary health check, and reports a slow or unavailable Redis as degraded.</summary>
internal sealed class DegradedHealthCheck(Func<IHealthCheck> create) : IHealthCheck
{
    /// <summary>The time limit for a check. A Kubernetes probe fails after one second by default.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(600);

    private Task<HealthCheckResult>? _running;

    public static void Add(IServiceCollection services) => services.AddRedisPrimaryHealthChecks().AddOptions<HealthCheckServiceOptions>()
        .PostConfigure<IServiceProvider, IOptions<RedisResilienceOptions>>((health, provider, options) =>
        {
            foreach (var registration in health.Registrations.Where(one => !options.Value.RequireRedis && IsPrimaryCheck(one)))
            {
                var factory = registration.Factory;
                var check = new DegradedHealthCheck(() => factory(provider));
                registration.Factory = _ => check;
                if (registration.FailureStatus == HealthStatus.Unhealthy)
                {
                    registration.FailureStatus = HealthStatus.Degraded;
                }
            }
        });

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // Callers share a running check, because each one blocks a thread while the client first connects.
        var check = _running is { IsCompleted: false } running
            ? running
            : _running = create().CheckHealthAsync(context, CancellationToken.None);
        try
        {
            return await check.WaitAsync(Timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, $"Redis didn't respond within {Timeout.Milliseconds} ms.");
        }
    }

    private static bool IsPrimaryCheck(HealthCheckRegistration registration) =>
        registration.Factory.Method.Module == typeof(RedisPrimaryHealthCheckExtensions).Module;
}
