using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.MasterReplica;

/// <summary>Sets up a master with replicas and performs manual failovers. This mode has no automatic failover.</summary>
internal sealed class MasterReplicaAdministrator(TopologySpecification specification, AdministeredNodes nodes) : ITopologyAdministrator
{
    /// <summary>
    /// The time that the replica has to catch up while the master pauses writes. It is passed as the TIMEOUT option of FAILOVER.
    /// </summary>
    private const int CatchUpMilliseconds = 5000;

    private readonly ReplicationFormation _replication = new(specification, nodes);
    private RedisEndpoint? _lastMaster;

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, cancellationToken).ConfigureAwait(false);
        var master = await _replication.ChooseMasterAsync(_lastMaster, cancellationToken).ConfigureAwait(false);
        await _replication.FollowAsync(master, cancellationToken).ConfigureAwait(false);
        await _replication.WaitUntilSyncedAsync(master, AdministeredNodes.StepTimeout, cancellationToken).ConfigureAwait(false);
        _lastMaster = master;
        nodes.Logger.Formed(ModeNames.Of(specification.Mode), master.ToString());
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var description = ReplicationHealth.Describe(
            RedisMode.MasterReplica, await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false), _lastMaster);
        await _replication.RemoveDivergedNodesAsync(description, cancellationToken).ConfigureAwait(false);
        return description;
    }

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        var reports = await MasterFailureDetector.ReadRolesAsync(nodes, cancellationToken).ConfigureAwait(false);
        var master = ReplicationFormation.GetSingleMaster(reports);
        var neverPromoted = await nodes.ReadNeverPromotedAsync(cancellationToken).ConfigureAwait(false);
        var target = master is not null
            ? ReplicaSelection.Choose(reports, replica, neverPromoted)
            : ReplicaSelection.ChooseAfterFailure(reports, replica, neverPromoted);
        var oldMaster = master?.Endpoint ?? reports.First(report => report.Endpoint == target).Role!.Master!.Value;
        if (master is not null)
        {
            await AdministeredNodes.PollAsync(
                token => TryStartFailoverAsync(oldMaster, target, token),
                AdministeredNodes.FailoverTimeout,
                $"failover to {target}",
                cancellationToken)
                .ConfigureAwait(false);
        }
        else
        {
            // The master is down, so its unreplicated writes are lost. Make sure that writes that reached any replica are preserved.
            await _replication.ThrowIfDataLossAsync(target, reports, cancellationToken).ConfigureAwait(false);
            await nodes.RunAsync(target, RedisCommand.Create("REPLICAOF", "NO", "ONE"), cancellationToken).ConfigureAwait(false);
        }

        await AdministeredNodes.PollAsync(
            token => CheckRolesAsync(oldMaster, target, token),
            AdministeredNodes.FailoverTimeout,
            $"failover to {target}",
            cancellationToken)
            .ConfigureAwait(false);
        _lastMaster = target;
        await FailoverAnnouncement.PublishAsync(nodes, target, cancellationToken).ConfigureAwait(false);
        await _replication.FollowAsync(target, cancellationToken).ConfigureAwait(false);
        await _replication.WaitUntilSyncedAsync(target, AdministeredNodes.FailoverTimeout, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(nodes.DataNodes.Select(node => nodes.SaveConfigurationAsync(node, cancellationToken))).ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), oldMaster, target);
        return new FailoverResult(oldMaster, target, MayHaveLostWrites: master is null);
    }

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    /// <summary>
    /// Sends FAILOVER to the master and returns the error message if the replica isn't online yet. A replica reports that its link is up
    /// slightly before the master considers it online.
    /// </summary>
    private async Task<string?> TryStartFailoverAsync(RedisEndpoint oldMaster, RedisEndpoint target, CancellationToken cancellationToken)
    {
        try
        {
            var command = RedisCommand.Create("FAILOVER", "TO", target.Host, target.Port, "TIMEOUT", CatchUpMilliseconds);
            await nodes.RunAsync(oldMaster, command, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (RedisAdministrationException error) when (error.Message.Contains("is not online", StringComparison.Ordinal))
        {
            return error.Message;
        }
    }

    /// <summary>
    /// Returns the reason that the role switch isn't complete yet, or null if it is. FAILOVER replies immediately, but the master steps
    /// down only after the replica has caught up.
    /// </summary>
    private async Task<string?> CheckRolesAsync(RedisEndpoint oldMaster, RedisEndpoint target, CancellationToken cancellationToken)
    {
        var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        return reports.First(report => report.Endpoint == target).Role?.Role != NodeRole.Master ? $"{target} is not a master yet"
            : reports.FirstOrDefault(report => report.Endpoint == oldMaster)?.Role?.Role == NodeRole.Master
                ? $"{oldMaster} is still a master"
            : null;
    }
}
