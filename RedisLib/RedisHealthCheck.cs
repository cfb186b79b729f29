using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using RedisLib.Rejections;

namespace RedisLib;

/// <summary>
/// Checks whether a topology is available and accepts the commands that the registered caches and locks need. A degraded topology still
/// counts as ready.
/// </summary>
/// <param name="connection">The connection to the topology.</param>
/// <param name="rejected">The tracker of rejected cache and lock commands, or null if no caches or locks use the connection.</param>
/// <param name="probes">Commands that detect missing permissions before a real request fails.</param>
internal sealed class RedisHealthCheck(IRedisConnection connection, RejectedCommands? rejected, IEnumerable<CommandProbe> probes)
    : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var probing = Task.WhenAll(probes.Select(probe => probe.RunAsync(cancellationToken)));
        var description = await connection.DescribeAsync(cancellationToken).ConfigureAwait(false);
        await probing.ConfigureAwait(false);
        var rejections = rejected?.Describe() ?? [];
        var problems = rejections.Count == 0
            ? description.ProblemText
            : string.Join(' ', [.. rejections, description.ProblemText]).TrimEnd();
        return description.Health switch
        {
            TopologyHealth.Healthy when rejections.Count == 0 => HealthCheckResult.Healthy(problems),
            TopologyHealth.Healthy or TopologyHealth.Degraded => HealthCheckResult.Degraded(problems),
            _ => HealthCheckResult.Unhealthy(problems),
        };
    }
}
