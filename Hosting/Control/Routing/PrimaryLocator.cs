using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Routing;

/// <summary>Finds the current primary of a topology. In the common case, this requires a single poll of the last known primary.</summary>
internal sealed class PrimaryLocator(TopologyPlan plan, TopologyObserver observer)
{
    /// <summary>The time that the last known primary has to confirm its role before all nodes are polled.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Gets the node that clients should use according to the latest observation, or null if there is none.</summary>
    /// <remarks>A topology that was retired by a migration has no primary, but any of its nodes can still serve reads.</remarks>
    public RedisEndpoint? LastObserved => observer.Description switch
    {
        { } last when plan.Membership.IsRetired && last.Nodes.FirstOrDefault(node => node.Role == NodeRole.Replica) is { } reader =>
            reader.Endpoint,
        { Masters: [var primary] } => primary,
        _ => null,
    };

    /// <summary>Waits for the next observation without requesting one.</summary>
    public Task WaitForObservationAsync(CancellationToken cancellationToken) =>
        observer.NextAsync(Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Locates the primary and returns a function that updates the relay's route accordingly.</summary>
    /// <param name="target">The node that the relay currently forwards to, or null.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<Func<RelayRoute, RelayRoute>> LocateAsync(RedisEndpoint? target, CancellationToken cancellationToken)
    {
        if (observer.Description is null)
        {
            return route => route;
        }

        var expected = LastObserved;
        NodeSnapshot? seen = null;
        if (expected is { } primary)
        {
            seen = plan.Membership.IsRetired ? null : await PollAsync(primary).ConfigureAwait(false);
            if (seen is null or { Response: NodeResponse.Replied, IsMaster: true })
            {
                return route => route.To(primary);
            }
        }

        try
        {
            var observed = await observer.PollAsync(cancellationToken).ConfigureAwait(false);
            if (observed.Masters is [] && (expected ?? target) is { } last
                && observed.Nodes.Any(node => node.Endpoint == last && node.Role == NodeRole.Unknown)
                && (seen ?? await PollAsync(last).ConfigureAwait(false)).Response == NodeResponse.Rejected)
            {
                // The node is running, and no other has replaced it. A client may need to reach it, for example to send SCRIPT KILL.
                return route => route.To(last);
            }

            return route => route.After(observed);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Don't log the failure here. The watcher runs the same query and logs its own failures.
            return route => route with { IsReachable = false };
        }

        Task<NodeSnapshot> PollAsync(RedisEndpoint node) => observer.PollNodeAsync(node, ReplyTimeout, cancellationToken);
    }

    /// <summary>Sends the command that a node needs before the relay forwards a client to it.</summary>
    public async Task PrepareAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        try
        {
            if (plan.Resource.RelayPreparation is { } command)
            {
                var connection = observer.Administrator.GetConnection(node);
                await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
                await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (RedisException)
        {
            // An older server may not support the command.
        }
    }
}
