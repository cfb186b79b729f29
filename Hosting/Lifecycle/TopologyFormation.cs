using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Forms a topology from its nodes, retrying indefinitely if nodes are slow to start or exit during formation.</summary>
internal sealed class TopologyFormation(
    RedisTopologyResource topology,
    ITopologyAdministrator administrator,
    TopologyPublisher publisher,
    ResourceNotificationService notifications,
    PersistentRestarts restarts,
    ILogger logger,
    TimeProvider time)
{
    /// <summary>
    /// The delay between attempts. Retries are needed because a node doesn't serve commands until it has loaded its data.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private const string FormingState = "Forming";

    /// <summary>
    /// Waits until the topology is formed. Errors are shown in the dashboard, and formation is retried until the user fixes them.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var lastProblem = string.Empty;
        while (true)
        {
            await NodeStates.WaitUntilAllRunAsync(
                notifications, topology, reason => NodeEndedAsync(reason, cancellationToken), cancellationToken).ConfigureAwait(false);
            try
            {
                await publisher.StateAsync(FormingState, "forming").ConfigureAwait(false);
                var start = time.GetTimestamp();
                if (await FormUnlessANodeEndsAsync(cancellationToken).ConfigureAwait(false))
                {
                    HostingLog.Formed(logger, topology.Name, time.GetElapsedTime(start).TotalSeconds);
                    return;
                }
            }
            catch (RedisException refusal)
            {
                var problem = NodeStatus.WithNames(refusal.Message, publisher.Names);
                if (problem != lastProblem)
                {
                    HostingLog.NotFormedYet(logger, topology.Name, problem);
                    lastProblem = problem;
                }

                await publisher.SummaryAsync(problem).ConfigureAwait(false);
                await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Attempts to form the topology. Returns true on success, or false as soon as a node exits, because formation can't complete without
    /// that node.
    /// </summary>
    private async Task<bool> FormUnlessANodeEndsAsync(CancellationToken cancellationToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var ended = NodeStates.WaitUntilOneEndsAsync(notifications, topology, attempt.Token);
        var forming = administrator.FormAsync(attempt.Token);
        var isFormed = await Task.WhenAny(forming, ended).ConfigureAwait(false) == forming;
        await attempt.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(forming, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        await (isFormed ? forming : NodeEndedAsync(await ended.ConfigureAwait(false), cancellationToken)).ConfigureAwait(false);
        return isFormed;
    }

    private async Task NodeEndedAsync(string reason, CancellationToken cancellationToken)
    {
        if (await restarts.TryRestartAsync(cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        HostingLog.Failed(logger, topology.Name, reason);
        await publisher.StateAsync(KnownResourceStates.FailedToStart, reason).ConfigureAwait(false);
    }
}
