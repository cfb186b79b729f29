using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that protect the latest writes when a primary stops, is missing, or restarts.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>The time that a stopping primary has to hand over its role. It's half of the time that a stop can take.</summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long formation and failovers wait for replicas to save their data. A small dataset takes 0.1 seconds.</summary>
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan SavePollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>How long a command waits for a paused node to resume. It's longer than a debugging session.</summary>
    private static readonly TimeSpan ResumeTimeout = TimeSpan.FromDays(1);

    /// <summary>Serializes the preparations for stops, so that a primary doesn't hand over to a node that is stopping too.</summary>
    private readonly SemaphoreSlim _stopLock = new(1, 1);
    private readonly PromotionGuard _guard;
    private readonly WriteGuard _writeGuard;

    /// <summary>Runs a command that stops a node gracefully. A primary first hands over its role, or prevents a failover.</summary>
    public async Task<ExecuteCommandResult> StopAsync(
        IRedisNodeResource node, Func<Task<ExecuteCommandResult>> stop, CancellationToken cancellationToken)
    {
        if (_agents is not null && Description is not null)
        {
            await HandOverBeforeStopAsync(node.Name, cancellationToken).ConfigureAwait(false);
        }

        if (!_guard.IsEnabled || Description is null)
        {
            return await StopUnguardedAsync(node, stop).ConfigureAwait(false);
        }

        ExecuteCommandResult? result = null;
        try
        {
            await PrepareStopAsync(GetEndpoint(node), cancellationToken).ConfigureAwait(false);
            return result = await stop().ConfigureAwait(false);
        }
        finally
        {
            if (result is not { Success: true } && NodeStates.IsRunning(_services.GetState(node.Name)?.State?.Text))
            {
                await _guard.SetStoppingAsync(GetEndpoint(node), isStopping: false).ConfigureAwait(false);
            }
        }
    }

    private async Task<TopologyDescription> InspectAsync(TopologyDescription observed)
    {
        observed = await _guard.InspectAsync(observed).ConfigureAwait(false);
        return _configurator.IsFormed
            ? await _writeGuard.InspectAsync(observed, node => _guard[node].RunId).ConfigureAwait(false)
            : observed;
    }

    private async Task PrepareStopAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        await _stopLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (await IsPrimaryAsync(node, cancellationToken).ConfigureAwait(false))
            {
                await TryHandOverAsync(node, cancellationToken).ConfigureAwait(false);
            }

            await _guard.SetStoppingAsync(node, isStopping: true).ConfigureAwait(false);
            if (_guard[node].IsPrimary && Description!.Masters.Contains(node))
            {
                await _guard.KeepPrimaryAsync(node).ConfigureAwait(false);
            }
        }
        finally
        {
            _stopLock.Release();
        }
    }

    /// <summary>Returns whether a node is a primary. A node that doesn't respond in time is assumed to have its last role.</summary>
    private async Task<bool> IsPrimaryAsync(RedisEndpoint node, CancellationToken cancellationToken) =>
        (await Observer.PollNodeAsync(node, TopologyWatcher.Interval, cancellationToken).ConfigureAwait(false)).IsMaster;

    private async Task TryHandOverAsync(RedisEndpoint primary, CancellationToken cancellationToken)
    {
        var observed = await PollAsync(cancellationToken).ConfigureAwait(false);
        var successors = _guard.GetReplicas(observed, primary)
            .Where(replica => _guard[replica] is { IsEligible: true, IsLinkUp: true, IsStopping: false }).ToList();
        if (!observed.Masters.Contains(primary) || successors is not [var successor, ..]
            || (_plan.Resource.PromotionSetting is { } setting && setting.Open == setting.Closed))
        {
            return;
        }

        await TryFailOverAsync(primary, GetName(successor), cancellationToken).ConfigureAwait(false);
    }

    private async Task TryFailOverAsync(RedisEndpoint primary, string? successor, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(HandoverTimeout);
        try
        {
            await FailOverAsync(successor, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            HostingLog.NotHandedOver(_logger, _plan.Name, GetName(primary), ReplaceAddresses(failure.Message));
            await PollAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Promotes a replica in place of a starting primary that has lost its data, and would empty its replicas.</summary>
    /// <exception cref="RedisException">The promotion failed, so the node must not start.</exception>
    private async Task ReplaceIfDataIsLostAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var (primary, settings) = (GetEndpoint(node), _plan.Resource.Settings);
        var copy = _guard[primary];
        var savesOnExit = settings.GetConfigurationValue("save") is { } points ? points.Length > 0 : settings.Snapshots is not null;
        if (!copy.IsPrimary || copy is { HasAppendOnlyFile: true, IsSaved: true } || (copy.IsStopping && savesOnExit))
        {
            return;
        }

        var observed = await WaitForReplicasAsync(node, cancellationToken).ConfigureAwait(false);
        if (_guard.GetMissingPrimaries(observed).Contains(primary)
            && _guard.GetReplicas(observed, primary).Where(replica => _guard[replica].HasSynchronized).ToList() is [var best, ..])
        {
            // Don't wait for other changes. A resize that is in progress may be waiting for this node.
            var administrator = (IRecoveryAdministrator)Observer.Administrator;
            await RunPromotionAsync(PromotionReason.DataLost, best, () => administrator.PromoteAsync(best, cancellationToken))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the running replicas of a primary respond and have saved their data.</summary>
    /// <remarks>
    /// A replica that doesn't respond may have the best copy, and would copy the primary when it resumes. A replica that is still saving
    /// would restart with outdated data if it were promoted and then crashed.
    /// </remarks>
    private async Task<TopologyDescription> WaitForReplicasAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var (primary, start) = (GetEndpoint(node), _time.GetTimestamp());
        var observed = await PollAsync(cancellationToken).ConfigureAwait(false);
        string? logged = null;
        while (true)
        {
            var awaited = _guard.LacksPrimary(observed) && !(_time.GetElapsedTime(start) > _plan.Resource.Settings.AvailabilityAfter)
                ? FindUnresponsiveReplica(observed, primary)
                : null;
            if (awaited is null && !_guard.GetReplicas(observed, primary).Any(replica => _guard[replica].IsSaving))
            {
                return observed;
            }

            if (awaited is not null && awaited != logged)
            {
                HostingLog.WaitingForReplica(_logger, _plan.Name, node.Name, logged = awaited);
            }

            observed = await Observer.NextAsync(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private string? FindUnresponsiveReplica(TopologyDescription observed, RedisEndpoint primary) => observed.Nodes
        .Where(node => node.Role == NodeRole.Unknown && _guard[node.Endpoint] is { HasSynchronized: true } copy && copy.Primary == primary)
        .Select(node => GetName(node.Endpoint))
        .FirstOrDefault(name => NodeStates.IsRunning(_services.GetState(name)?.State?.Text));

    /// <summary>Replaces each primary that a cluster waits for when the AppHost's limit for that wait has passed.</summary>
    private async Task WatchMissingPrimariesAsync(CancellationToken cancellationToken)
    {
        Dictionary<RedisEndpoint, long> since = [];
        while (_guard.IsEnabled)
        {
            var observed = await Observer.NextAsync(Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
            var missing = _guard.GetAwaitedPrimaries(observed).ToList();
            since = missing.ToDictionary(primary => primary, primary => since.GetValueOrDefault(primary, _time.GetTimestamp()));
            foreach (var primary in missing.Where(one => _time.GetElapsedTime(since[one]) > _plan.Resource.Settings.AvailabilityAfter))
            {
                if (_guard.GetReplicas(observed, primary).First() is var best && !_guard[best].IsSaving)
                {
                    await PreferAvailabilityAsync(best, cancellationToken).ConfigureAwait(false);
                    since[primary] = _time.GetTimestamp();
                }
            }
        }
    }

    private async Task PreferAvailabilityAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        try
        {
            var result = await ChangeMasterAsync<IRecoveryAdministrator>(
                PromotionReason.WaitExpired,
                replica,
                administrator => administrator.PromoteAsync(replica, cancellationToken),
                cancellationToken).ConfigureAwait(false);
            HostingLog.PromotedAfterWait(_logger, _plan.Name, GetName(result.NewMaster), GetName(result.OldMaster));
        }
        catch (RedisException failure)
        {
            HostingLog.NotRepaired(_logger, _plan.Name, ReplaceAddresses(failure.Message));
        }
    }

    /// <summary>Waits briefly until no node is rewriting its append-only file, as a replica does after a full synchronization.</summary>
    private async Task WaitUntilSavedAsync(IEnumerable<RedisEndpoint> nodes, CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        foreach (var node in _guard.IsEnabled ? nodes : [])
        {
            while (await Observer.PollNodeAsync(node, TopologyWatcher.Interval, cancellationToken).ConfigureAwait(false)
                    is { Response: NodeResponse.Replied, Info: var info }
                && ObservedCopy.IsRewriting(info) && _time.GetElapsedTime(start) < SaveTimeout)
            {
                await Task.Delay(SavePollInterval, _time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Sends a command to a node that is paused or busy, as soon as it responds.</summary>
    private Task SendEventuallyAsync(RedisEndpoint node, RedisCommand command) =>
        NodeStates.IsRunning(_services.GetState(GetName(node))?.State?.Text)
            ? QueryAsync(GetName(node), command, ResumeTimeout, _stopping.Token)
            : Task.CompletedTask;
}
