using System.Security.Authentication;

namespace RedisTopologies.Testing;

/// <summary>
/// Waits until what an application starts can be used. A program without a health check counts as healthy some seconds before it listens.
/// </summary>
internal static class ProgramReadiness
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A program that takes connections and is still busy with its start is asked again.</summary>
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A task for each resource that starts by itself, which is done when that is ready. Spare nodes and what Aspire hides wait for a
    /// command.
    /// </summary>
    public static IReadOnlyList<Task> WaitForAll(
        DistributedApplicationModel model, ResourceNotificationService notifications, CancellationToken cancellationToken) =>
    [
        .. model.Resources.OfType<IResourceWithWaitSupport>()
            .Where(resource => !resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
            .Select(resource => WaitForAsync(resource, notifications, cancellationToken)),
    ];

    private static async Task WaitForAsync(
        IResource resource, ResourceNotificationService notifications, CancellationToken cancellationToken)
    {
        try
        {
            await notifications.WaitForResourceHealthyAsync(resource.Name, WaitBehavior.StopOnResourceUnavailable, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DistributedApplicationException) when (HasDoneItsWork(resource, notifications))
        {
            return;
        }

        var endpoints = (resource as IResourceWithEndpoints)?.GetEndpoints() ?? [];
        foreach (var endpoint in endpoints.Where(endpoint => endpoint.Scheme is "http" or "https"))
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var answer = WaitUntilAnsweredAsync(new Uri(endpoint.Url), either.Token);
            var end = notifications.WaitForResourceAsync(resource.Name, KnownResourceStates.TerminalStates, either.Token);
            var first = await Task.WhenAny(answer, end).ConfigureAwait(false);
            await either.CancelAsync().ConfigureAwait(false);
            await first.ConfigureAwait(false);
            if (first == end)
            {
                throw new DistributedApplicationException($"{resource.Name} has ended before it answered at {endpoint.Url}.");
            }
        }
    }

    /// <summary>Such as a program that creates tables and ends.</summary>
    private static bool HasDoneItsWork(IResource resource, ResourceNotificationService notifications) =>
        notifications.TryGetCurrentState(resource.Name, out var state) && state.Snapshot.ExitCode == 0;

    /// <summary>
    /// Any response shows that the program listens. A connection alone does not, since Aspire's proxy accepts it earlier.
    /// </summary>
    private static async Task WaitUntilAnsweredAsync(Uri address, CancellationToken cancellationToken)
    {
        // The response must come from the program itself, and not from the machine's proxy or the target of a redirect.
        using var client = new HttpClient(new HttpClientHandler { UseProxy = false, AllowAutoRedirect = false })
        {
            Timeout = AnswerPatience,
        };
        while (!await IsAnsweredAsync(client, address, cancellationToken).ConfigureAwait(false))
        {
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<bool> IsAnsweredAsync(HttpClient client, Uri address, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Head, address);
            using var response = await client.SendAsync(request, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (HttpRequestException refusal)
        {
            // An untrusted certificate also shows that the program listens.
            return refusal.InnerException is AuthenticationException;
        }
        catch (TaskCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
