using System.Collections.Immutable;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.MasterReplica;

/// <summary>Sets up a master with replicas and performs manual failovers. This mode has no automatic failover.</summary>
internal sealed class MasterReplicaAdministrator(TopologySpecification specification, AdministeredNodes nodes)
    : IReplicationAdministrator, IRecoveryAdministrator, INodeAdministrator
{
    private readonly ReplicationFormation _replication = new(specification, nodes);
    private readonly ForcedRoleChanges _forced = new(nodes);
    private readonly Handover _handover = new(specification, nodes);
    private RedisEndpoint? _lastMaster;

    /// <summary>
    /// The masters that a forced failover has replaced and that haven't become replicas yet. They are never treated as the master, even
    /// while the promoted node is down, because that node would lose its data by replicating from them.
    /// </summary>
    private ImmutableHashSet<RedisEndpoint> _replaced = [];

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, cancellationToken).ConfigureAwait(false);
        var master = _replaced.IsEmpty
            ? await _replication.ChooseMasterAsync(_lastMaster, cancellationToken).ConfigureAwait(false)
            : (await ReadMasterAsync(cancellationToken).ConfigureAwait(false)).Master?.Endpoint
                ?? throw new RedisAdministrationException($"{_lastMaster} was promoted by force, but isn't responding as the primary.");
        await _replication.FollowAsync(master, cancellationToken).ConfigureAwait(false);
        await _replication.WaitUntilSyncedAsync(master, AdministeredNodes.StepTimeout, cancellationToken).ConfigureAwait(false);
        _lastMaster = master;
        nodes.Logger.Formed(ModeNames.Of(specification.Mode), master.ToString());
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var (master, reports) = await ReadMasterAsync(cancellationToken).ConfigureAwait(false);
        var description = ReplicationHealth.DescribeWithMaster(RedisMode.MasterReplica, reports, master);
        await _replication.RemoveDivergedNodesAsync(description, cancellationToken).ConfigureAwait(false);
        return description;
    }

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        var reports = await MasterFailureDetector.ReadRolesAsync(nodes, cancellationToken).ConfigureAwait(false);
        var master = ReplicationFormation.GetSingleMaster(reports);
        if (master is not null && _replaced.Contains(master.Endpoint))
        {
            throw new RedisAdministrationException(
                $"{master.Endpoint} was replaced by a forced failover, and the promoted node {_lastMaster} isn't responding. "
                + "Start or resume that node, or force another failover.");
        }

        var neverPromoted = await nodes.ReadNeverPromotedAsync(cancellationToken).ConfigureAwait(false);
        var target = master is not null
            ? ReplicaSelection.Choose(reports, replica, neverPromoted)
            : ReplicaSelection.ChooseAfterFailure(reports, replica, neverPromoted);
        var oldMaster = master?.Endpoint ?? reports.First(report => report.Endpoint == target).Role!.Master!.Value;
        var intent = new PromotionIntent(oldMaster, target, Epoch: 0);
        if (master is null)
        {
            // The master is down, so its unreplicated writes are lost. Make sure that writes that reached any replica are preserved.
            await _replication.ThrowIfDataLossAsync(target, reports, cancellationToken).ConfigureAwait(false);
            specification.SavePromotionIntent?.Invoke(intent);
            await nodes.RunAsync(target, RedisCommand.Create("REPLICAOF", "NO", "ONE"), cancellationToken).ConfigureAwait(false);
        }
        else if (!await _handover.TryRunAsync(intent, Handover.CatchUpTimeout).ConfigureAwait(false))
        {
            throw new RedisAdministrationException($"{target} didn't catch up in time, so {oldMaster} is still the primary.");
        }

        _lastMaster = target;
        ImmutableInterlocked.Update(ref _replaced, replaced => replaced.Remove(target));
        await FailoverAnnouncement.PublishAsync(nodes, target, cancellationToken).ConfigureAwait(false);
        await _replication.FollowAsync(target, cancellationToken).ConfigureAwait(false);
        await _replication.WaitUntilSyncedAsync(target, AdministeredNodes.FailoverTimeout, cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(nodes.DataNodes.Select(node => nodes.SaveConfigurationAsync(node, cancellationToken))).ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), oldMaster, target);
        return new FailoverResult(oldMaster, target, MayHaveLostWrites: master is null);
    }

    public async Task<FailoverResult> ForceFailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        // Wait for slow replicas, but not for the master that they follow.
        var (neverPromoted, reports) = await nodes.ReadForChangeAsync(
            async token => (nodes.ReadNeverPromotedAsync(token), (await ReadMasterAsync(token).ConfigureAwait(false)).Reports),
            read => GetUnresponsive(read.Reports).Where(node => !Array.Exists(read.Reports, report => report.Role?.Master == node)),
            cancellationToken).ConfigureAwait(false);
        ReplicationFormation.ThrowIfRetired(reports);

        // A replica of a master that was replaced earlier has a different history, so its offset isn't comparable.
        var replicas = Array.FindAll(reports, report => report.Role is { Role: NodeRole.Replica });
        var candidates = Array.FindAll(replicas, report => !_replaced.Contains(report.Role!.Master.GetValueOrDefault()));
        var target = ReplicaSelection.ChooseForced(candidates, replica, await neverPromoted.ConfigureAwait(false));
        var oldMaster = replicas.First(report => report.Endpoint == target).Role!.Master!.Value;
        await _replication.ThrowIfDataLossAsync(target, candidates, cancellationToken).ConfigureAwait(false);

        // Ignore cancellation from here on. Stopping halfway would leave the replicas divided between two masters.
        specification.SavePromotionIntent?.Invoke(new(oldMaster, target, Epoch: 0));
        await nodes.RunAsync(target, RedisCommand.Create("REPLICAOF", "NO", "ONE"), CancellationToken.None).ConfigureAwait(false);
        _lastMaster = target;
        ImmutableInterlocked.Update(ref _replaced, replaced => replaced.Remove(target).Add(oldMaster));
        await nodes.SaveConfigurationAsync(target, CancellationToken.None).ConfigureAwait(false);
        await _forced.RepointAsync(replicas.Where(report => report.Endpoint != target), target).ConfigureAwait(false);
        await FailoverAnnouncement.PublishAsync(nodes, target, CancellationToken.None).ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), oldMaster, target);
        return new FailoverResult(oldMaster, target, MayHaveLostWrites: true);
    }

    public Task<FailoverResult> PromoteAsync(RedisEndpoint replica, CancellationToken cancellationToken) =>
        ForceFailOverAsync(replica, cancellationToken);

    public async Task DemoteAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        var (found, reports) = await nodes.ReadForChangeAsync(ReadMasterAsync, read => GetUnresponsive(read.Reports), cancellationToken)
            .ConfigureAwait(false);
        if (_lastMaster is null && Array.Find(reports, one => one.Endpoint != node && one.Role?.Role == NodeRole.Master) is { } other)
        {
            // Without a known master, the caller's choice decides between two masters that have equally many replicas.
            found = ReplicationHealth.FindMaster(reports, other.Endpoint);
        }

        var report = Array.Find(reports, one => one.Endpoint == node);
        var error = report is null ? "it isn't a node of this topology"
            : report.Role is null ? $"it isn't responding ({report.Error})"
            : found is null ? "the primary isn't responding. Start or resume the primary first"
            : found.Endpoint == node ? "it is the current primary. To replace the primary, perform a failover"
            : null;
        var master = error is null ? found!.Endpoint : throw new RedisAdministrationException($"{node} can't be demoted because {error}.");
        if (report!.Role!.Master != master)
        {
            await _forced.ReplicateAsync(node, master, cancellationToken).ConfigureAwait(false);
        }

        await FailoverAnnouncement.PublishAsync(nodes, master, cancellationToken).ConfigureAwait(false);
        await _forced.RepointAsync(reports.Where(one => one.Role?.Master == node), master).ConfigureAwait(false);
        await _forced.WaitUntilSyncedAsync(node, master, AdministeredNodes.StepTimeout, cancellationToken).ConfigureAwait(false);
        ImmutableInterlocked.Update(ref _replaced, replaced => replaced.Remove(node));
        _replication.MarkSynced(node, master);
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes) => nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);

    public Task RefreshMembershipAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    private static IEnumerable<RedisEndpoint> GetUnresponsive(DataNodeReport[] reports) =>
        reports.Where(report => report.Role is null).Select(report => report.Endpoint);

    /// <summary>Queries the roles of all nodes and selects the master, ignoring masters that a forced failover has replaced.</summary>
    private async Task<(DataNodeReport? Master, DataNodeReport[] Reports)> ReadMasterAsync(CancellationToken cancellationToken)
    {
        var before = Volatile.Read(ref _replaced);
        var lastMaster = _lastMaster;
        var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);

        // A node is no longer replaced once it's a replica, or once an operator has made the promoted node replicate from it.
        var replaced = before.Except(reports.Where(report => report.Role?.Role == NodeRole.Replica)
            .Select(report => report.Endpoint == lastMaster ? report.Role!.Master.GetValueOrDefault() : report.Endpoint));

        // Don't overwrite the result of a forced failover that completed during the query.
        _ = Interlocked.CompareExchange(ref _replaced, replaced, before);
        return (ReplicationHealth.FindMaster(Array.FindAll(reports, report => !replaced.Contains(report.Endpoint)), lastMaster), reports);
    }
}
