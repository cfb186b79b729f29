using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the operations with which an operator replaces a master.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Performs a failover and waits until the new roles are in effect and shown in the dashboard.</summary>
    /// <param name="node">The name of the node to promote, or null to select one automatically.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The failover failed.</exception>
    public async Task<FailoverResult> FailOverAsync(string? node, CancellationToken cancellationToken)
    {
        var replica = node is null ? (RedisEndpoint?)null : _dashboard.GetEndpoint(node);
        await ThrowIfPartitionedAsync(cancellationToken).ConfigureAwait(false);
        return await ChangeMasterAsync<ITopologyAdministrator>(
            administrator => administrator.FailOverAsync(replica, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Promotes a replica without the cooperation of the master, which can be partitioned, paused or stopped. A master that is still
    /// running remains a second master until <see cref="DemoteAsync"/> is called.
    /// </summary>
    /// <param name="node">The name of the replica to promote, or null to promote the most up-to-date one.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The topology fails over automatically, or the promotion failed.</exception>
    public async Task<FailoverResult> ForceFailOverAsync(string? node, CancellationToken cancellationToken)
    {
        ThrowIfAutomatic();
        var replica = node is null ? (RedisEndpoint?)null : GetDataNodeEndpoint(node);
        return await ChangeMasterAsync<IReplicationAdministrator>(
            administrator => administrator.ForceFailOverAsync(replica, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes a second master a replica, which discards the writes that only it has, and waits until it's synchronized. If the node is
    /// already a replica, the method only waits.
    /// </summary>
    /// <exception cref="RedisException">The node is the master, is still partitioned from the master, or didn't synchronize.</exception>
    public async Task DemoteAsync(string node, CancellationToken cancellationToken)
    {
        ThrowIfAutomatic();
        var endpoint = GetDataNodeEndpoint(node);
        if (Description?.Masters is [var master] && PartitionCheck.IsCut(Faults.GetFaults(node: null), node, GetName(master)))
        {
            throw new RedisAdministrationException(
                $"{node} can't synchronize with {GetName(master)} because an injected fault separates them. Run 'heal' first.");
        }

        ThrowIfRetired();
        await ChangeAsync<IReplicationAdministrator>(
            administrator => administrator.DemoteAsync(endpoint, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    private async Task<FailoverResult> ChangeMasterAsync<TAdministrator>(
        Func<TAdministrator, Task<FailoverResult>> change, CancellationToken cancellationToken)
    {
        ThrowIfRetired();
        FailoverResult? result = null;
        await ChangeWithClientsPausedAsync<TAdministrator>(
            async administrator => result = await change(administrator).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        return result!;
    }

    private Task ChangeWithClientsPausedAsync<TAdministrator>(Func<TAdministrator, Task> change, CancellationToken cancellationToken) =>
        _relay?.PauseDuringAsync(() => ChangeAsync(change, cancellationToken), cancellationToken) ?? ChangeAsync(change, cancellationToken);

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
                $"Only a master-replica topology supports forced promotion and demotion, and {_plan.Name} isn't one.");
        }
    }

    private RedisEndpoint GetDataNodeEndpoint(string node) => _plan.DataNodes.FirstOrDefault(one => one.Name == node) is { } found
        ? GetEndpoint(found)
        : throw new RedisAdministrationException(
            $"{_plan.Name} has no node '{node}'. Its nodes are {string.Join(", ", _plan.DataNodes.Select(one => one.Name))}.");
}
