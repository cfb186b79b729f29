using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;

namespace RedisTopologies.Resilience;

/// <summary>Runs the primary health check in place of Aspire's, and reports a slow or unavailable Redis as degraded.</summary>
/// <param name="primary">Creates the primary health check.</param>
/// <param name="original">Creates Aspire's health check.</param>
/// <param name="host">The host's watchdogs and options.</param>
/// <param name="failure">The status that the app has configured for a failure.</param>
internal sealed class ResilientHealthCheck(
    Func<IHealthCheck> primary, Func<IHealthCheck> original, ConnectionHost host, HealthStatus failure) : IHealthCheck
{
    /// <summary>The time after which the app is degraded. A Kubernetes probe fails after one second by default.</summary>
    private static readonly TimeSpan DegradedTimeout = TimeSpan.FromMilliseconds(600);

    /// <summary>The time after which an app that requires Redis is unhealthy. It's the primary health check's own limit.</summary>
    private static readonly TimeSpan UnhealthyTimeout = TimeSpan.FromSeconds(3);

    private Task<HealthCheckResult>? _running;
    private long? _firstCheck;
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
                    var check = new ResilientHealthCheck(() => replacement(provider), () => before(provider), host, failure);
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

        // Give the first connection time to find out whether the credentials work. Aspire names a keyed client's check NAME_KEY.
        var key = context.Registration.Name.Split('_', 2) is [_, var suffix] ? suffix : "";
        _firstCheck ??= Stopwatch.GetTimestamp();
        var isStarting = !host.Clients.ContainsKey(key) && Stopwatch.GetElapsedTime(_firstCheck.Value) < UnhealthyTimeout;
        await ((Task)check).WaitAsync(host.Options.RequireRedis || isStarting ? UnhealthyTimeout : DegradedTimeout, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        var result = check.IsCompleted
            ? await check.ConfigureAwait(false)
            : new HealthCheckResult(context.Registration.FailureStatus, "Redis didn't respond in time.");
        return host.Clients.GetValueOrDefault(key) is { IsRejected: true } || (!_hadPrimary && IsConfigurationError(result.Exception))
            ? new(failure, "The client has never connected to Redis. Check its connection string and credentials.", result.Exception)
            : result;
    }

    /// <summary>Returns whether creating the client failed for a reason that Redis's recovery wouldn't fix.</summary>
    private static bool IsConfigurationError(Exception? exception) => exception is InvalidOperationException or ArgumentException
        or RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure };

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
