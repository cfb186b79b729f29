using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Sets up a master with replicas and configures sentinels to monitor it. After setup, the sentinels determine which node is the master.
/// </summary>
internal sealed class SentinelAdministrator(TopologySpecification specification, AdministeredNodes nodes) : INodeAdministrator
{
    /// <summary>The default interval at which sentinels send INFO, which is how they discover replicas.</summary>
    private const int DefaultInfoMilliseconds = 10_000;

    /// <summary>The INFO interval while nodes are added or removed. Sentinels use the same interval during a failover.</summary>
    private const int ResizeInfoMilliseconds = 1000;

    private readonly ReplicationFormation _replication = new(nodes);
    private readonly SentinelSteps _steps = new(specification, nodes);
    private readonly SentinelHello _hello = new(specification, nodes);

    /// <summary>The master's replication ID when this administrator synchronized the replicas. A restart changes the ID.</summary>
    private volatile string? _syncedReplicationId;

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        await nodes.WaitUntilReadyAsync(nodes.DataNodes.Concat(nodes.Sentinels), cancellationToken).ConfigureAwait(false);
        var master = await GetMonitoredMasterAsync(cancellationToken).ConfigureAwait(false);
        if (master is null)
        {
            master = await _replication.ChooseMasterAsync(lastMaster: null, cancellationToken).ConfigureAwait(false);
            await _replication.FollowAsync(master.Value, cancellationToken).ConfigureAwait(false);
            await _replication.WaitUntilSyncedAsync(master.Value, AdministeredNodes.StepTimeout, cancellationToken).ConfigureAwait(false);
            var version = await DatasetVersion.TryReadAsync(nodes, master.Value, cancellationToken).ConfigureAwait(false);
            _syncedReplicationId = version is { HasKeys: true } ? version.ReplicationId : null;
        }

        await Task.WhenAll(nodes.Sentinels.Select(sentinel => _steps.MonitorAsync(sentinel, master.Value, cancellationToken)))
            .ConfigureAwait(false);
        await AdministeredNodes.PollAsync(AdvanceFormationAsync, AdministeredNodes.StepTimeout, "sentinel setup", cancellationToken)
            .ConfigureAwait(false);

        // Any master that was replaced is a replica by now, so it is safe to undo what an interrupted failover left behind.
        await ReplicaPriorities.RestoreAsync(nodes).ConfigureAwait(false);
        if (await GetMonitoredMasterAsync(cancellationToken).ConfigureAwait(false) is { } current && current != master)
        {
            master = current;
            await FailoverAnnouncement.PublishAsync(nodes, current, cancellationToken).ConfigureAwait(false);
        }

        nodes.Logger.Formed(ModeNames.Of(specification.Mode), master.ToString()!);
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var dataNodes = nodes.ReadRolesAsync(cancellationToken);
        var sentinels = _steps.ReadAsync(cancellationToken);
        return SentinelHealthEvaluator.Describe(
            await dataNodes.ConfigureAwait(false), await sentinels.ConfigureAwait(false), _steps.HandoverMilliseconds);
    }

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        var oldMaster = (await FindNewestSentinelAsync(cancellationToken).ConfigureAwait(false)).CurrentMaster!.Value;
        var healthBefore = (await DescribeAsync(cancellationToken).ConfigureAwait(false)).Health;

        // After another failover, a sentinel can need two of its 10-second polls to demote the old master and to see the result.
        await AdministeredNodes.PollAsync(
            async token =>
            {
                var roles = await nodes.ReadRolesAsync(token).ConfigureAwait(false);
                var reports = await ReadSentinelsForChangeAsync(nodes.Sentinels, token).ConfigureAwait(false);
                return SentinelFailover.GetPromotionBlocker(reports) ?? SentinelFailover.FindUndemotedMaster(roles, reports);
            },
            AdministeredNodes.StepTimeout,
            $"failover from {oldMaster}",
            cancellationToken).ConfigureAwait(false);

        // An automatic failover may have replaced the master in the meantime.
        var leader = await FindNewestSentinelAsync(cancellationToken).ConfigureAwait(false);
        var result = await new PlannedFailover(specification, nodes, _steps).RunAsync(leader, replica, healthBefore, cancellationToken)
            .ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), result.OldMaster, result.NewMaster);
        return result;
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes) => nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);

    public async Task RefreshMembershipAsync(CancellationToken cancellationToken)
    {
        await _steps.SetInfoPeriodAsync(ResizeInfoMilliseconds).ConfigureAwait(false);
        try
        {
            // A reset sentinel can't vote until it has rediscovered its peers, so refresh one at a time.
            foreach (var sentinel in nodes.Sentinels)
            {
                await AdministeredNodes.PollAsync(
                    token => RefreshAsync(sentinel, token), AdministeredNodes.FailoverTimeout, "updating the sentinels", cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        finally
        {
            await _steps.SetInfoPeriodAsync(DefaultInfoMilliseconds).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    private async Task<SentinelReport> FindNewestSentinelAsync(CancellationToken cancellationToken) =>
        FindNewest(await _steps.ReadAsync(cancellationToken).ConfigureAwait(false));

    private SentinelReport FindNewest(SentinelReport[] sentinels) => SentinelHealthEvaluator.FindNewest(sentinels)
        ?? throw new RedisAdministrationException(
            $"No sentinel reports the primary '{specification.ServiceName}': {sentinels.FirstOrDefault()?.Error}");

    private Task<SentinelReport[]> ReadSentinelsForChangeAsync(IEnumerable<RedisEndpoint> required, CancellationToken cancellationToken) =>
        nodes.ReadForChangeAsync(
            _steps.ReadAsync,
            reports => reports.Where(report => !report.IsUp).Select(report => report.Endpoint).Intersect(required),
            cancellationToken);

    /// <summary>Returns the master that the sentinels already monitor, or null if there is none.</summary>
    /// <exception cref="RedisAdministrationException">The sentinels monitor a server that isn't part of this topology.</exception>
    private async Task<RedisEndpoint?> GetMonitoredMasterAsync(CancellationToken cancellationToken)
    {
        var newest = SentinelHealthEvaluator.FindNewest(await _steps.ReadAsync(cancellationToken).ConfigureAwait(false));
        return newest is null || nodes.DataNodes.Contains(newest.CurrentMaster!.Value)
            ? newest?.CurrentMaster
            : throw new RedisAdministrationException(
                $"{newest.Endpoint} monitors {newest.CurrentMaster} as '{specification.ServiceName}', "
                + $"which is not one of the configured nodes ({string.Join(", ", nodes.DataNodes)}). "
                + "Use a different service name, or run SENTINEL REMOVE on the sentinels.");
    }

    /// <summary>
    /// Resets a sentinel that remembers a removed replica. Returns the reason that its view is outdated, or null if it's current or the
    /// sentinel is down.
    /// </summary>
    private async Task<string?> RefreshAsync(RedisEndpoint sentinel, CancellationToken cancellationToken)
    {
        var sentinels = await ReadSentinelsForChangeAsync([sentinel], cancellationToken).ConfigureAwait(false);
        var report = sentinels.First(one => one.Endpoint == sentinel);
        if (report.Error is not null)
        {
            return null;
        }

        var roles = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        if (!Array.Exists(roles, node => node.Endpoint == report.CurrentMaster && node.Role?.Role == NodeRole.Master))
        {
            // A sentinel discovers replicas only through the master. If it were reset now, it would have none to promote.
            return $"the primary {report.CurrentMaster} is not responding";
        }

        var connected = roles.SelectMany(node => node.Role?.Replicas ?? []);
        var known = report.Replicas.Select(replica => replica.Endpoint).ToList();
        if (known.Except(nodes.DataNodes).Except(connected).Any())
        {
            // A reset would abort a failover.
            await (Array.Exists(sentinels, one => one.IsFailingOver) ? Task.CompletedTask : _steps.ResetAsync(sentinel, cancellationToken))
                .ConfigureAwait(false);
            return $"{sentinel} still lists a removed replica";
        }

        await _hello.IntroduceAsync(sentinels, cancellationToken).ConfigureAwait(false);
        var expected = roles.Where(node => node.IsInSync).Select(node => node.Endpoint)
            .Concat(sentinels.Where(one => one.Error is null && one != report).Select(one => one.Endpoint));
        return expected.Except(known.Concat(report.Sentinels.Select(other => other.Endpoint))).ToList() is [var missing, ..]
            ? $"{sentinel} has not discovered {missing} yet"
            : null;
    }

    /// <summary>Sends the sentinels what they lack. Returns the reason that the topology isn't healthy yet, or null when it is.</summary>
    private async Task<string?> AdvanceFormationAsync(CancellationToken cancellationToken)
    {
        var sentinels = await _steps.ReadAsync(cancellationToken).ConfigureAwait(false);
        var roles = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        await _hello.IntroduceAsync(sentinels, cancellationToken).ConfigureAwait(false);
        await (SentinelFailover.FindUnannouncedMaster(roles, sentinels) is { } master
            ? _hello.AnnounceAsync(master, sentinels, _ => true)
            : _steps.RestoreAsync(sentinels)).ConfigureAwait(false);
        var description = SentinelHealthEvaluator.Describe(roles, sentinels);
        await DemoteUndiscoveredMastersAsync(description, roles, sentinels, cancellationToken).ConfigureAwait(false);
        return description.Health != TopologyHealth.Healthy ? description.ProblemText
            : Array.Find(sentinels, report => report.Master!.IsMuted) is { } muted ? $"{muted.Endpoint} has not finished a failover"
            : null;
    }

    /// <summary>Demotes masters that no sentinel has discovered, such as a replica that restarted during formation.</summary>
    /// <remarks>
    /// Sentinels reconfigure only the nodes that they have discovered. A node that has keys is demoted only if the monitored master hasn't
    /// restarted since the replicas were synchronized. Otherwise, that node might have the only complete copy of the data.
    /// </remarks>
    /// <exception cref="RedisAdministrationException">A node has writes of its own, or didn't respond.</exception>
    private async Task DemoteUndiscoveredMastersAsync(
        TopologyDescription description, DataNodeReport[] roles, SentinelReport[] sentinels, CancellationToken cancellationToken)
    {
        var known = sentinels.SelectMany(report => report.Replicas.Append(report.Master)).OfType<SentinelInstance>();
        var masters = description.Nodes.Where(node => node.Role == NodeRole.Master).Select(node => node.Endpoint).ToList();
        var undiscovered = masters.Except(known.Select(instance => instance.Endpoint)).ToList();
        if (undiscovered.Count == 0 || SentinelHealthEvaluator.FindNewest(sentinels)?.CurrentMaster is not { } monitored
            || !masters.Contains(monitored))
        {
            return;
        }

        await _replication.RemoveDivergedNodesAsync(description, cancellationToken).ConfigureAwait(false);
        var reports = Array.FindAll(roles, node => undiscovered.Contains(node.Endpoint));
        await _replication.ThrowIfDataLossAsync(monitored, reports, cancellationToken).ConfigureAwait(false);
        var copies = await Task.WhenAll(undiscovered.Prepend(monitored)
            .Select(node => DatasetVersion.ReadAsync(nodes, node, cancellationToken))).ConfigureAwait(false);
        if (copies[0].ReplicationId == _syncedReplicationId || !copies.Skip(1).Any(copy => copy.HasKeys))
        {
            await _replication.FollowAsync(monitored, undiscovered, cancellationToken).ConfigureAwait(false);
        }
    }
}
