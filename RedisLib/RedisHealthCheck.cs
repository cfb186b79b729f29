using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using RedisLib.Rejections;

namespace RedisLib;

/// <summary>
/// Checks whether a topology can serve its mode, and whether it accepts the commands of the registered caches and locks. Degraded still
/// counts as ready.
/// </summary>
/// <param name="connection">The connection to the topology.</param>
/// <param name="rejected">The rejected commands of the connection's caches and locks, or null if it has none.</param>
/// <param name="probes">The commands that detect a missing permission before the first request does.</param>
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
