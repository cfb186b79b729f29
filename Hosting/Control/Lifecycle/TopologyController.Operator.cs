using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the operations with which an operator replaces a master.</content></summary>
internal sealed partial class TopologyController
{
    private AgentFailover Failover => _agents?.Failover ?? throw new RedisAdministrationException($"{_plan.Name} has no replicas.");

    /// <summary>Performs a failover and waits until the new roles are in effect and shown in the dashboard.</summary>
    /// <param name="node">The name of the node to promote, or null to select one automatically.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The failover failed.</exception>
    public async Task<FailoverResult> FailOverAsync(string? node, CancellationToken cancellationToken)
    {
        await ThrowIfPartitionedAsync(cancellationToken).ConfigureAwait(false);
        return await RequestPromotionAsync(
            PromotionReason.Planned, node, () => Failover.FailOverAsync(node, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Promotes a replica without the cooperation of the master, which can be partitioned, paused or stopped. A master that is still
    /// running remains a second master until <see cref="DemoteAsync"/> is called. With automatic failover, the master must be down.
    /// </summary>
    /// <param name="node">The name of the replica to promote, or null to promote the most up-to-date one.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The topology is a Raft group, or the promotion failed.</exception>
    public Task<FailoverResult> ForceFailOverAsync(string? node, CancellationToken cancellationToken) =>
        RequestPromotionAsync(PromotionReason.Forced, node, () => Failover.ForceAsync(node, cancellationToken), cancellationToken);

    /// <summary>
    /// Makes a second master a replica, which discards the writes that only it has, and waits until it's synchronized. If the node is
    /// already a replica, the method only waits.
    /// </summary>
    /// <exception cref="RedisException">The node is the master, is still partitioned from the master, or didn't synchronize.</exception>
    public async Task DemoteAsync(string node, CancellationToken cancellationToken)
    {
        ThrowIfAutomatic();
        ThrowIfUnknown(node);
        if (Description?.Masters is [var master] && PartitionCheck.IsCut(Faults.GetFaults(node: null), node, GetName(master)))
        {
            throw new RedisAdministrationException(
                $"{node} can't synchronize with {GetName(master)} because an injected fault separates them. Run 'heal' first.");
        }

        ThrowIfRetired();
        await Formed.ChangeAsync(() => Failover.DemoteAsync(node, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a request that changes a primary, while the relay holds the clients' requests, and records it as a trace.</summary>
    private async Task<FailoverResult> RequestPromotionAsync(
        PromotionReason reason, string? node, Func<Task<FailoverResult>> promote, CancellationToken cancellationToken)
    {
        ThrowIfUnknown(node);
        ThrowIfRetired();
        FailoverResult? result = null;
        await (_relay?.PauseDuringAsync(ChangeAsync, cancellationToken) ?? ChangeAsync()).ConfigureAwait(false);
        return result!;

        Task ChangeAsync() => Formed.ChangeAsync(TraceAsync, cancellationToken);

        async Task TraceAsync()
        {
            var request = Telemetry.Failovers.BeginRequest(reason, node);
            try
            {
                result = await promote().ConfigureAwait(false);
            }
            finally
            {
                var promoted = result is null ? null : GetName(result.NewMaster);
                Telemetry.Failovers.EndRequest(request, promoted, isLossless: result is { MayHaveLostWrites: false });
            }
        }
    }

    /// <summary>Rejects a planned failover that would only time out because of an injected partition.</summary>
    private async Task ThrowIfPartitionedAsync(CancellationToken cancellationToken)
    {
        if (Faults.GetFaults(node: null) is { Count: > 0 } faults
            && await PollAsync(cancellationToken).ConfigureAwait(false) is var observed
            && PartitionCheck.GetFailoverError(_plan.Resource, faults, observed, GetName) is { } error)
        {
            throw new RedisAdministrationException(error);
        }
    }

    private void ThrowIfRetired()
    {
        if (_plan.Membership.IsRetired)
        {
            throw new RedisAdministrationException($"{_plan.Name} was retired by a migration. Migrate data back to it first.");
        }
    }

    private void ThrowIfAutomatic()
    {
        if (!_plan.Resource.NeedsOperator)
        {
            throw new RedisAdministrationException(
                $"Only a master-replica topology supports demotion, and {_plan.Name} isn't one.");
        }
    }

    private void ThrowIfUnknown(string? node)
    {
        if (node is not null && _plan.DataNodes.All(one => one.Name != node))
        {
            throw new RedisAdministrationException(
                $"{_plan.Name} has no node '{node}'. Its nodes are {string.Join(", ", _plan.DataNodes.Select(one => one.Name))}.");
        }
    }
}
