using System.Net;
using System.Net.NetworkInformation;
using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>
/// Fails AppHost startup if the dashboard's port is already in use. Without this check, Aspire would report a successful start and its
/// login link would open another AppHost's dashboard.
/// </summary>
internal sealed class DashboardPortCheck(DistributedApplicationOptions options, IConfiguration configuration)
    : IDistributedApplicationEventingSubscriber
{
    private const string UrlsSetting = "ASPNETCORE_URLS";

    /// <summary>The Aspire configuration key that replaces all fixed ports with random ones. Test hosts set this key.</summary>
    public const string RandomPortsSetting = "DcpPublisher:RandomizePorts";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Gets the maximum time to wait for the port to become free. When an IDE restarts an AppHost by killing it, the old orchestrator holds
    /// the port for a few seconds.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    public async Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        if (options.DisableDashboard || configuration.GetValue<bool>(RandomPortsSetting))
        {
            return;
        }

        for (var waited = TimeSpan.Zero; FindUrlInUse() is { } url; waited += PollInterval)
        {
            if (waited >= Timeout)
            {
                throw new DistributedApplicationException(
                    $"The dashboard's port {url.Port} is in use, probably by another instance of this AppHost. Stop that process, "
                    + $"or choose another port (applicationUrl in Properties/launchSettings.json, or {UrlsSetting}).");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool Collides(IPAddress one, IPAddress other) => one.Equals(other) || IsAny(one) || IsAny(other);

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private Uri? FindUrlInUse()
    {
        var listeners = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        var taken =
            from text in (configuration[UrlsSetting] ?? "").Split(';')
            let url = Uri.TryCreate(text, UriKind.Absolute, out var parsed) ? parsed : null
            where url is not null
            let address = IPAddress.TryParse(url.Host, out var literal) ? literal : IPAddress.Loopback
            where listeners.Any(listener => listener.Port == url.Port && Collides(listener.Address, address))
            select url;
        return taken.FirstOrDefault();
    }
}
