using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Runs an app's health checks on demand, because Aspire polls a healthy resource too rarely to notice a short fault.</summary>
internal static class HealthProbe
{
    public const string Label = "health";

    /// <summary>Returns a loop that runs the checks, or null if the resource has none.</summary>
    public static RequestLoop? Create(IResource resource, HealthCheckService service)
    {
        string[] keys = [.. resource.Annotations.OfType<HealthCheckAnnotation>().Select(annotation => annotation.Key)];
        return keys.Length == 0 ? null : new(new CallTraffic(Label, async token =>
            (await Task.WhenAll(keys.Select(key => CheckAsync(resource, key, service, token))).ConfigureAwait(false)).Min() switch
            {
                HealthStatus.Healthy => RequestResult.Healthy,
                HealthStatus.Degraded => RequestResult.Degraded,
                _ => "unhealthy",
            }));
    }

    private static async Task<HealthStatus> CheckAsync(IResource resource, string key, HealthCheckService service, CancellationToken token)
    {
        // WithHttpHealthCheck uses the key "api_http_/health_200_check". Its request is sent directly, because the HTTP clients of a test
        // host have retries and a circuit breaker, which would hide a short failure and prolong a longer one.
        if (key.Split('_') is [var name, var endpoint, .. var path, var status, "check"] && name == resource.Name && path is [['/', ..], ..]
            && (resource as IResourceWithEndpoints)?.GetEndpoint(endpoint) is { Exists: true, Url: var origin })
        {
            var reply = await Visitor.ForHealthChecks.SendAsync(new(HttpMethod.Get, origin + string.Join('_', path)), token)
                .ConfigureAwait(false);

            // Aspire's own check follows redirects.
            if (reply.Status[0] != '3')
            {
                return reply.Status == status ? HealthStatus.Healthy : HealthStatus.Unhealthy;
            }
        }

        return (await service.CheckHealthAsync(check => check.Name == key, token).ConfigureAwait(false)).Status;
    }
}
