using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.MasterReplica;

/// <summary>Sets up a master with replicas and performs manual failovers. This mode has no automatic failover.</summary>
internal sealed class MasterReplicaAdministrator(TopologySpecification specification, AdministeredNodes nodes) : INodeAdministrator
{
    private readonly ReplicationFormation _replication = new(nodes);
    private readonly Handover _handover = new(nodes);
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
        var lastMaster = _lastMaster;
        var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        var master = ReplicationHealth.FindMaster(reports, lastMaster);
        var description = ReplicationHealth.DescribeWithMaster(RedisMode.MasterReplica, reports, master);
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
        if (master is null)
        {
            // The master is down, so its unreplicated writes are lost. Make sure that writes that reached any replica are preserved.
            await _replication.ThrowIfDataLossAsync(target, reports, cancellationToken).ConfigureAwait(false);
            await nodes.RunAsync(target, RedisCommand.Create("REPLICAOF", "NO", "ONE"), cancellationToken).ConfigureAwait(false);
        }
        else if (!await _handover.TryRunAsync(new(oldMaster, target, Epoch: 0), Handover.CatchUpTimeout).ConfigureAwait(false))
        {
            throw new RedisAdministrationException($"{target} didn't catch up in time, so {oldMaster} is still the primary.");
        }

        _lastMaster = target;
        await FailoverAnnouncement.PublishAsync(nodes, target, cancellationToken).ConfigureAwait(false);
        await _replication.FollowAsync(target, cancellationToken).ConfigureAwait(false);
        await _replication.WaitUntilSyncedAsync(target, AdministeredNodes.FailoverTimeout, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(nodes.DataNodes.Select(node => nodes.SaveConfigurationAsync(node, cancellationToken))).ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), oldMaster, target);
        return new FailoverResult(oldMaster, target, MayHaveLostWrites: master is null);
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes) => nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);

    public Task RefreshMembershipAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => nodes.DisposeAsync();
}
