using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Forms a topology from its nodes, retrying indefinitely if nodes are slow to start or exit during formation.</summary>
internal sealed class TopologyFormation(
    TopologyPlan plan,
    DashboardUpdater dashboard,
    ResourceNotificationService notifications,
    PersistentRestarts restarts,
    ILogger logger,
    TimeProvider time)
{
    /// <summary>
    /// The delay between attempts. Retries are needed because a node doesn't serve commands until it has loaded its data.
    /// </summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>The timeout for connecting to the announced address. An address that no machine has never refuses a connection.</summary>
    private static readonly TimeSpan AddressTimeout = TimeSpan.FromSeconds(3);

    private const string FormingState = "Forming";

    /// <summary>Gets advice for containers that announce another address, which some engines and firewalls don't forward.</summary>
    private string AddressAdvice => plan is { Decision.IsContainer: true, IsOnLoopback: false }
        ? $" The nodes announce {plan.AnnounceAddress}. If this machine or its containers can't reach published ports at that address, "
            + "remove WithAnnounceAddress or the AnnounceAddress setting."
        : string.Empty;

    /// <summary>
    /// Waits until the topology is formed. Errors are shown in the dashboard, and formation is retried until the user fixes them.
    /// </summary>
    /// <param name="form">Makes one attempt.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <returns>The time at which the successful attempt began.</returns>
    public async Task<DateTimeOffset> RunAsync(Func<CancellationToken, Task> form, CancellationToken cancellationToken)
    {
        var lastError = string.Empty;
        while (true)
        {
            await NodeStates.WaitForAllRunningAsync(
                notifications, plan, reason => OnNodeExitedAsync(reason, cancellationToken), cancellationToken).ConfigureAwait(false);
            try
            {
                await dashboard.SetStateAsync(FormingState, "forming").ConfigureAwait(false);
                var start = time.GetUtcNow();
                await CheckAnnouncedAddressAsync(cancellationToken).ConfigureAwait(false);
                if (await TryFormAsync(form, cancellationToken).ConfigureAwait(false))
                {
                    HostingLog.Formed(logger, plan.Name, (time.GetUtcNow() - start).TotalSeconds);
                    return start;
                }
            }
            catch (RedisException exception)
            {
                var error = NodeStatus.ReplaceAddresses(exception.Message, dashboard.Names) + AddressAdvice;
                if (error != lastError)
                {
                    HostingLog.NotFormedYet(logger, plan.Name, error);
                    lastError = error;
                }

                await dashboard.SetSummaryAsync(error).ConfigureAwait(false);
                await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Attempts to form the topology. Returns true on success, or false as soon as a node exits, because formation can't complete without
    /// that node.
    /// </summary>
    private async Task<bool> TryFormAsync(Func<CancellationToken, Task> form, CancellationToken cancellationToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var forming = form(attempt.Token);
        var exited = NodeStates.WaitForAnyExitAsync(notifications, plan, attempt.Token);
        var isFormed = await Task.WhenAny(forming, exited).ConfigureAwait(false) == forming;
        await attempt.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(forming, exited).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        await (isFormed ? forming : OnNodeExitedAsync(await exited.ConfigureAwait(false), cancellationToken)).ConfigureAwait(false);
        return isFormed;
    }

    /// <summary>
    /// Checks that clients can reach the announced address. Behind the fault relay, containers form a topology with any address.
    /// </summary>
    private async Task CheckAnnouncedAddressAsync(CancellationToken cancellationToken)
    {
        if (plan is not { HasForwarder: true, IsOnLoopback: false }
            || dashboard.GetEndpoint(plan.Members[0].Name) is not { } node)
        {
            return;
        }

        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(node.Host, node.Port, cancellationToken).AsTask().WaitAsync(AddressTimeout, time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is SocketException or TimeoutException)
        {
            throw new RedisAdministrationException($"This machine can't connect to {node}.", failure);
        }
    }

    private async Task OnNodeExitedAsync(string reason, CancellationToken cancellationToken)
    {
        if (await restarts.TryRestartAsync(cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        HostingLog.Failed(logger, plan.Name, reason);
        await dashboard.SetStateAsync(KnownResourceStates.FailedToStart, reason).ConfigureAwait(false);
    }
}
