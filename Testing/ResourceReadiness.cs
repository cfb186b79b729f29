using System.Security.Authentication;

namespace RedisTopologies.Testing;

/// <summary>
/// Waits until an application's resources are ready for requests. Aspire reports a service without a health check as healthy several
/// seconds before it starts listening.
/// </summary>
internal static class ResourceReadiness
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The timeout for each readiness request. The request is retried if a service accepts the connection but is still starting.
    /// </summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Returns a task for each automatically started resource that completes when the resource is ready. Resources that require an explicit
    /// start, such as spare nodes, are skipped.
    /// </summary>
    public static IReadOnlyList<Task> WaitForAll(
        DistributedApplicationModel model, ResourceNotificationService notifications, CancellationToken cancellationToken) =>
    [
        .. model.Resources.OfType<IResourceWithWaitSupport>()
            .Where(resource => !resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
            .Select(resource => WaitForAsync(model, resource, notifications, cancellationToken)),
    ];

    private static async Task WaitForAsync(
        DistributedApplicationModel model,
        IResource resource,
        ResourceNotificationService notifications,
        CancellationToken cancellationToken)
    {
        bool HasCompleted() =>
            notifications.TryGetCurrentState(resource.Name, out var state) && ServiceWatcher.HasCompleted(model, resource, state.Snapshot);

        try
        {
            await notifications.WaitForResourceHealthyAsync(resource.Name, WaitBehavior.StopOnResourceUnavailable, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DistributedApplicationException) when (HasCompleted())
        {
            return;
        }

        var endpoints = (resource as IResourceWithEndpoints)?.GetEndpoints() ?? [];
        foreach (var endpoint in endpoints.Where(endpoint => endpoint.Scheme is "http" or "https"))
        {
            using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var responded = WaitForResponseAsync(new Uri(endpoint.Url), linkedSource.Token);
            var exited = notifications.WaitForResourceAsync(resource.Name, KnownResourceStates.TerminalStates, linkedSource.Token);
            var first = await Task.WhenAny(responded, exited).ConfigureAwait(false);
            await linkedSource.CancelAsync().ConfigureAwait(false);
            await first.ConfigureAwait(false);
            if (first == exited && !HasCompleted())
            {
                throw new DistributedApplicationException($"{resource.Name} exited before it responded at {endpoint.Url}.");
            }
        }
    }

    /// <summary>
    /// Polls an address until it returns any HTTP response. A successful connection isn't enough, because Aspire's proxy accepts
    /// connections before the service is listening.
    /// </summary>
    private static async Task WaitForResponseAsync(Uri address, CancellationToken cancellationToken)
    {
        // Disable the system proxy and redirects so that the response comes from the service itself.
        using var client = new HttpClient(new HttpClientHandler { UseProxy = false, AllowAutoRedirect = false })
        {
            Timeout = RequestTimeout,
        };
        while (!await RespondsAsync(client, address, cancellationToken).ConfigureAwait(false))
        {
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<bool> RespondsAsync(HttpClient client, Uri address, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Head, address);
            using var response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (HttpRequestException exception)
        {
            // A certificate validation error also proves that the service is listening.
            return exception.InnerException is AuthenticationException;
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
