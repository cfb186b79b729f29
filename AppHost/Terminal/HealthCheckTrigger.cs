using System.Net.Sockets;
using Microsoft.Extensions.Hosting;

namespace AppHost.Terminal;

/// <summary>Triggers the health check of each project as soon as the project accepts connections.</summary>
/// <remarks>
/// Aspire checks a starting resource after 0, 1, 3 and 6 seconds, which delays the <c>Ready</c> line by up to 3 seconds. It also checks
/// the resource whenever an update is published for it.
/// </remarks>
internal sealed class HealthCheckTrigger(DistributedApplicationModel model, ResourceNotificationService notifications) : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The number of connection attempts. A project that takes longer to start is left to Aspire's own schedule.</summary>
    private const int MaxAttempts = 150;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(model.Resources.OfType<ProjectResource>().Select(project => TriggerAsync(project, stoppingToken)));

    private async Task TriggerAsync(ProjectResource project, CancellationToken cancellationToken)
    {
        await notifications.WaitForResourceAsync(project.Name, KnownResourceStates.Running, cancellationToken);
        var endpoint = project.GetEndpoint("http");
        for (var attempt = 0; endpoint.Exists && attempt < MaxAttempts; attempt++)
        {
            using var client = new TcpClient();
            var connecting = client.ConnectAsync(endpoint.Host, endpoint.Port, cancellationToken).AsTask();
            await connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (connecting.IsCompletedSuccessfully)
            {
                await notifications.PublishUpdateAsync(project, snapshot => snapshot);
                return;
            }

            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
