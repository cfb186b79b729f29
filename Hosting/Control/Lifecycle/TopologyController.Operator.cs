using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;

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
        if (_agents is not null)
        {
            return await RequestFailoverAsync(PromotionReason.Planned, node, _agents.Failover.FailOverAsync, cancellationToken)
                .ConfigureAwait(false);
        }

        replica = await AvoidUnsavedAsync(replica, cancellationToken).ConfigureAwait(false);
        if (node is null && GetWait(Description!) is { } wait)
        {
            throw new RedisAdministrationException($"{_plan.Name} is {wait.Describe(_plan.Name)}.");
        }

        if (replica is { } chosen && _guard[chosen].IsReassigned)
        {
            throw new RedisAdministrationException(
                $"{chosen} has moved to another shard, and can't be promoted until it has synchronized with that shard's primary.");
        }

        return await ChangeMasterAsync<ITopologyAdministrator>(
            PromotionReason.Planned, replica, administrator => administrator.FailOverAsync(replica, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Promotes a replica without the cooperation of the master, which can be partitioned, paused or stopped. A master that is still
    /// running remains a second master until <see cref="DemoteAsync"/> is called. With automatic failover, the master must be down.
    /// </summary>
    /// <param name="node">The name of the replica to promote, or null to promote the most up-to-date one.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The topology is a Raft group, or the promotion failed.</exception>
    public async Task<FailoverResult> ForceFailOverAsync(string? node, CancellationToken cancellationToken)
    {
        if (_agents is not null)
        {
            return await RequestFailoverAsync(PromotionReason.Forced, node, _agents.Failover.ForceAsync, cancellationToken)
                .ConfigureAwait(false);
        }

        var replica = node is null ? (RedisEndpoint?)null : GetDataNodeEndpoint(node);
        var observed = await PollAsync(cancellationToken).ConfigureAwait(false);
        var candidates = _guard.GetMissingPrimaries(observed).SelectMany(primary => _guard.GetReplicas(observed, primary)).ToList();
        replica ??= candidates is [var best, ..] ? best : null;
        await (replica is { } requested ? ThrowIfUnsavedAsync(requested, cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
        return _guard.IsEnabled && replica is { } chosen && candidates.Contains(chosen)
            ? await ChangeMasterAsync<IRecoveryAdministrator>(
                PromotionReason.Forced, chosen, administrator => administrator.PromoteAsync(chosen, cancellationToken), cancellationToken)
                .ConfigureAwait(false)
            : throw new RedisAdministrationException(
                $"{_plan.Name} fails over automatically, so only a running replica of a primary that is down can be promoted by force.");
    }

    /// <summary>
    /// Makes a second master a replica, which discards the writes that only it has, and waits until it's synchronized. If the node is
    /// already a replica, the method only waits.
    /// </summary>
    /// <exception cref="RedisException">The node is the master, is still partitioned from the master, or didn't synchronize.</exception>
    public async Task DemoteAsync(string node, CancellationToken cancellationToken)
    {
        ThrowIfAutomatic();
        _ = GetDataNodeEndpoint(node);
        if (Description?.Masters is [var master] && PartitionCheck.IsCut(Faults.GetFaults(node: null), node, GetName(master)))
        {
            throw new RedisAdministrationException(
                $"{node} can't synchronize with {GetName(master)} because an injected fault separates them. Run 'heal' first.");
        }

        ThrowIfRetired();
        await ChangeAsync<ITopologyAdministrator>(_ => _agents!.Failover.DemoteAsync(node, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<FailoverResult> ChangeMasterAsync<TAdministrator>(
        PromotionReason reason,
        RedisEndpoint? replica,
        Func<TAdministrator, Task<FailoverResult>> change,
        CancellationToken cancellationToken)
    {
        ThrowIfRetired();
        FailoverResult? result = null;
        await ChangeWithClientsPausedAsync<TAdministrator>(
            async administrator => result = await RunPromotionAsync(reason, replica, () => change(administrator)).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        return result!;
    }

    private async Task<FailoverResult> RunPromotionAsync(PromotionReason reason, RedisEndpoint? replica, Func<Task<FailoverResult>> promote)
    {
        var request = Telemetry.Failovers.BeginRequest(reason, replica is { } chosen ? GetName(chosen) : null);
        FailoverResult? result = null;
        try
        {
            return result = await promote().ConfigureAwait(false);
        }
        finally
        {
            var promoted = result is null ? null : GetName(result.NewMaster);
            Telemetry.Failovers.EndRequest(request, promoted, isLossless: result is { MayHaveLostWrites: false });
        }
    }

    /// <summary>
    /// Returns the replica to promote, or null to let the administrator choose. A replica that hasn't saved its data is avoided, because
    /// after a crash it would restart from an older file and overwrite the other nodes.
    /// </summary>
    /// <exception cref="RedisException">The requested replica, or every replica, hasn't saved its data.</exception>
    private async Task<RedisEndpoint?> AvoidUnsavedAsync(RedisEndpoint? requested, CancellationToken cancellationToken)
    {
        async Task<ILookup<bool, RedisEndpoint>> GroupBySavedAsync() => (await PollAsync(cancellationToken).ConfigureAwait(false)).Replicas
            .Where(replica => (requested ?? replica) == replica && _guard[replica].HasSynchronized)
            .OrderByDescending(replica => _guard[replica].Offset)
            .ToLookup(replica => _guard[replica].IsSaved);

        if (!_guard.IsEnabled || (await GroupBySavedAsync().ConfigureAwait(false))[false].ToList() is not [_, ..] unsaved)
        {
            return requested;
        }

        await WaitUntilSavedAsync(unsaved, cancellationToken).ConfigureAwait(false);
        var isSaved = await GroupBySavedAsync().ConfigureAwait(false);
        return !isSaved[false].Any() ? requested
            : isSaved[true].Any() ? isSaved[true].First()
            : throw CreateUnsavedError(isSaved[false].First());
    }

    /// <summary>Waits briefly for a replica to save its data, and throws if it hasn't.</summary>
    private async Task ThrowIfUnsavedAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        if (_guard[replica].IsSaving)
        {
            await WaitUntilSavedAsync([replica], cancellationToken).ConfigureAwait(false);
            await PollAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_guard[replica].IsSaving)
        {
            throw CreateUnsavedError(replica);
        }
    }

    private static RedisAdministrationException CreateUnsavedError(RedisEndpoint replica) =>
        new($"{replica} can't be promoted until it has saved its data. Try again when it has rewritten its append-only file.");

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
                $"Only a master-replica topology supports demotion, and {_plan.Name} isn't one.");
        }
    }

    private RedisEndpoint GetDataNodeEndpoint(string node) => _plan.DataNodes.FirstOrDefault(one => one.Name == node) is { } found
        ? GetEndpoint(found)
        : throw new RedisAdministrationException(
            $"{_plan.Name} has no node '{node}'. Its nodes are {string.Join(", ", _plan.DataNodes.Select(one => one.Name))}.");
}
