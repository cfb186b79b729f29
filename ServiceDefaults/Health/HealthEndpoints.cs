using System.Security.Claims;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;

namespace ServiceDefaults.Health;

/// <summary>Defines the readiness and liveness endpoints.</summary>
public static class HealthEndpoints
{
    /// <summary>The path of the readiness endpoint, which runs all health checks and returns 503 if any is unhealthy.</summary>
    public const string ReadyPath = "/health";

    /// <summary>
    /// The path of the liveness endpoint. It runs only the checks tagged <see cref="LiveTag"/>, so that a failing dependency doesn't cause
    /// the process to be restarted.
    /// </summary>
    public const string LivePath = "/alive";

    /// <summary>The tag for liveness checks, which test the process itself and not its dependencies.</summary>
    public const string LiveTag = "live";

    internal static void AddLivenessCheck(this IHostApplicationBuilder builder) =>
        builder.Services.AddHealthChecks().AddCheck("self", () => HealthCheckResult.Healthy(), [LiveTag]);

    internal static void MapHealth(this IEndpointRouteBuilder routes)
    {
        routes.MapGet(ReadyPath, Ready)
            .WithTags("health")
            .WithSummary("Checks readiness: whether all configured dependencies are available.")
            .Produces<HealthAnswer>(StatusCodes.Status503ServiceUnavailable)
            .AllowAnonymous()
            .DisableHttpMetrics();
        routes.MapGet(LivePath, Live)
            .WithTags("health")
            .WithSummary("Checks liveness: whether the process is responsive.")
            .AllowAnonymous()
            .DisableHttpMetrics();
    }

    private static Task<Results<Ok<HealthAnswer>, JsonHttpResult<HealthAnswer>>> Ready(
        HealthCheckService checks, ClaimsPrincipal user, CancellationToken cancellationToken) =>
        RunChecksAsync(checks, _ => true, user, cancellationToken);

    private static Task<Results<Ok<HealthAnswer>, JsonHttpResult<HealthAnswer>>> Live(
        HealthCheckService checks, ClaimsPrincipal user, CancellationToken cancellationToken) =>
        RunChecksAsync(checks, check => check.Tags.Contains(LiveTag), user, cancellationToken);

    private static async Task<Results<Ok<HealthAnswer>, JsonHttpResult<HealthAnswer>>> RunChecksAsync(
        HealthCheckService checks, Func<HealthCheckRegistration, bool> predicate, ClaimsPrincipal user, CancellationToken cancellationToken)
    {
        // Suppress instrumentation so that requests made by health checks don't each start a trace.
        using var suppression = SuppressInstrumentationScope.Begin();
        var report = await checks.CheckHealthAsync(predicate, cancellationToken);

        // Anonymous callers get only the status, because the descriptions contain addresses and error messages.
        var response = user.Identity is { IsAuthenticated: true } ? HealthAnswer.From(report) : new(report.Status.ToString(), []);
        return report.Status == HealthStatus.Unhealthy
            ? TypedResults.Json(response, statusCode: StatusCodes.Status503ServiceUnavailable)
            : TypedResults.Ok(response);
    }
}
