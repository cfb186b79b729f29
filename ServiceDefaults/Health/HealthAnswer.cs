using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ServiceDefaults.Health;

/// <summary>The response from the health endpoints.</summary>
/// <param name="Status">The worst status of any check: <c>Healthy</c>, <c>Degraded</c> or <c>Unhealthy</c>.</param>
/// <param name="Checks">The result of each check that ran. Empty for anonymous callers.</param>
public sealed record HealthAnswer(string Status, IReadOnlyList<CheckAnswer> Checks)
{
    internal static HealthAnswer From(HealthReport report) => new(
        report.Status.ToString(),
        [.. report.Entries.Select(entry => new CheckAnswer(
            entry.Key, entry.Value.Status.ToString(), entry.Value.Description, entry.Value.Duration.TotalMilliseconds))]);
}

/// <summary>The result of a single health check.</summary>
/// <param name="Name">The name of the check.</param>
/// <param name="Status"><c>Healthy</c>, <c>Degraded</c> or <c>Unhealthy</c>.</param>
/// <param name="Description">A description of the status, or null.</param>
/// <param name="DurationMilliseconds">The duration of the check, in milliseconds.</param>
public sealed record CheckAnswer(string Name, string Status, string? Description, double DurationMilliseconds);
