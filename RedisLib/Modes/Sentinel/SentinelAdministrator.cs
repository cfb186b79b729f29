using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Sets up a master with replicas and configures sentinels to monitor it. After setup, the sentinels determine which node is the master.
/// </summary>
internal sealed class SentinelAdministrator(TopologySpecification specification, AdministeredNodes nodes) : INodeAdministrator
{
    private readonly ReplicationFormation _replication = new(specification, nodes);
    private readonly SentinelSteps _steps = new(specification, nodes);
    private readonly PendingFences _pendingFences = new();

    /// <summary>Gets the timeout for completing a failover and for removing the old master's write fence.</summary>
    internal TimeSpan Timeout { get; init; } = AdministeredNodes.FailoverTimeout;

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        await nodes.WaitUntilReadyAsync(nodes.DataNodes.Concat(nodes.Sentinels), cancellationToken).ConfigureAwait(false);
        var master = await GetMonitoredMasterAsync(cancellationToken).ConfigureAwait(false);
        if (master is null)
        {
            master = await _replication.ChooseMasterAsync(lastMaster: null, cancellationToken).ConfigureAwait(false);
            await _replication.FollowAsync(master.Value, cancellationToken).ConfigureAwait(false);
            await _replication.WaitUntilSyncedAsync(master.Value, AdministeredNodes.StepTimeout, cancellationToken).ConfigureAwait(false);
        }

        await Task.WhenAll(nodes.Sentinels.Select(sentinel => _steps.MonitorAsync(sentinel, master.Value, cancellationToken)))
            .ConfigureAwait(false);
        var periods = await ShortenedPeriods.ForFormationAsync(nodes, cancellationToken).ConfigureAwait(false);
        await using (periods.ConfigureAwait(false))
        {
            await AdministeredNodes.PollAsync(CheckFormationAsync, AdministeredNodes.StepTimeout, "sentinel setup", cancellationToken)
                .ConfigureAwait(false);
        }

        // Any master that was replaced is a replica by now, so it is safe to remove leftover write fences.
        await WriteFence.RemoveLeftoverAsync(nodes, cancellationToken).ConfigureAwait(false);
        nodes.Logger.Formed(ModeNames.Of(specification.Mode), master.ToString()!);
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        _pendingFences.StartRemoval();
        var dataNodes = nodes.ReadRolesAsync(cancellationToken);
        var sentinels = ReadSentinelsAsync(cancellationToken);
        return SentinelHealthEvaluator.Describe(await dataNodes.ConfigureAwait(false), await sentinels.ConfigureAwait(false));
    }

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        using var held = await _pendingFences.HoldAsync(cancellationToken).ConfigureAwait(false);
        var oldMaster = (await FindNewestSentinelAsync(cancellationToken).ConfigureAwait(false)).CurrentMaster!.Value;
        var newMaster = oldMaster;
        var healthBefore = (await DescribeAsync(cancellationToken).ConfigureAwait(false)).Health;
        var periods = await ShortenedPeriods.ForFailoverAsync(nodes, cancellationToken).ConfigureAwait(false);
        await using (periods.ConfigureAwait(false))
        {
            await AdministeredNodes.PollAsync(
                async token =>
                {
                    var roles = await nodes.ReadRolesAsync(token).ConfigureAwait(false);
                    var reports = await ReadSentinelsForChangeAsync(nodes.Sentinels, token).ConfigureAwait(false);
                    return SentinelFailover.GetPromotionBlocker(reports) ?? SentinelFailover.FindUndemotedMaster(roles, reports);
                },
                AdministeredNodes.FailoverTimeout,
                $"failover from {oldMaster}",
                cancellationToken).ConfigureAwait(false);

            // An automatic failover may have replaced the master in the meantime.
            var leader = await FindNewestSentinelAsync(cancellationToken).ConfigureAwait(false);
            oldMaster = leader.CurrentMaster!.Value;
            var preference = await _steps.PreferAsync(leader.Endpoint, oldMaster, replica, cancellationToken).ConfigureAwait(false);
            await using var restored = preference.ConfigureAwait(false);
            Task<SentinelReport[]> WatchAsync(CancellationToken token) => WatchFailoverAsync(oldMaster, periods, token);
            var fence = await WriteFence.SetAsync(
                nodes, oldMaster, WatchAsync, leader.Endpoint, _pendingFences, Timeout, cancellationToken).ConfigureAwait(false);
            await using var removed = fence.ConfigureAwait(false);
            await _steps.PromoteAsync(leader.Endpoint, cancellationToken).ConfigureAwait(false);
            await AdministeredNodes.PollAsync(
                async token =>
                {
                    var reports = await WatchAsync(token).ConfigureAwait(false);
                    newMaster = SentinelHealthEvaluator.FindNewest(reports)?.CurrentMaster ?? oldMaster;
                    return SentinelFailover.GetPendingReason(
                        oldMaster, healthBefore, await nodes.ReadRolesAsync(token).ConfigureAwait(false), reports);
                },
                Timeout,
                $"failover from {oldMaster}",
                cancellationToken).ConfigureAwait(false);
        }

        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), oldMaster, newMaster);
        return new FailoverResult(oldMaster, newMaster);
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes) => nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);

    public async Task RefreshMembershipAsync(CancellationToken cancellationToken)
    {
        var periods = await ShortenedPeriods.ForMembershipAsync(nodes, cancellationToken).ConfigureAwait(false);
        await using (periods.ConfigureAwait(false))
        {
            // A reset sentinel can't vote until it has rediscovered its peers, so refresh one at a time.
            foreach (var sentinel in nodes.Sentinels)
            {
                await AdministeredNodes.PollAsync(
                    token => RefreshAsync(sentinel, token), AdministeredNodes.FailoverTimeout, "updating the sentinels", cancellationToken)
                    .ConfigureAwait(false);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _pendingFences.DisposeAsync().ConfigureAwait(false);
        await nodes.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<SentinelReport> FindNewestSentinelAsync(CancellationToken cancellationToken)
    {
        var sentinels = await ReadSentinelsAsync(cancellationToken).ConfigureAwait(false);
        return SentinelHealthEvaluator.FindNewest(sentinels)
            ?? throw new RedisAdministrationException(
                $"No sentinel reports the master '{specification.ServiceName}': {sentinels.FirstOrDefault()?.Error}");
    }

    /// <summary>Queries the sentinels, and makes those that know the new master demote the old one sooner.</summary>
    private async Task<SentinelReport[]> WatchFailoverAsync(
        RedisEndpoint oldMaster, ShortenedPeriods periods, CancellationToken cancellationToken)
    {
        var reports = await ReadSentinelsAsync(cancellationToken).ConfigureAwait(false);
        var newMaster = SentinelHealthEvaluator.FindNewest(reports)?.CurrentMaster ?? oldMaster;
        var switched = reports.Where(report => newMaster != oldMaster && report.CurrentMaster == newMaster);
        await periods.SpeedUpDemotionAsync(switched.Select(report => report.Endpoint), cancellationToken).ConfigureAwait(false);
        return reports;
    }

    private Task<SentinelReport[]> ReadSentinelsAsync(CancellationToken cancellationToken) =>
        SentinelReport.ReadAsync(nodes.SentinelConnections, specification.ServiceName, AdministeredNodes.ReplyTimeout, cancellationToken);

    private Task<SentinelReport[]> ReadSentinelsForChangeAsync(IEnumerable<RedisEndpoint> required, CancellationToken cancellationToken) =>
        nodes.ReadForChangeAsync(
            ReadSentinelsAsync,
            reports => reports.Where(report => !report.IsUp).Select(report => report.Endpoint).Intersect(required),
            cancellationToken);

    /// <summary>Returns the master that the sentinels already monitor, or null if there is none.</summary>
    /// <exception cref="RedisAdministrationException">The sentinels monitor a server that isn't part of this topology.</exception>
    private async Task<RedisEndpoint?> GetMonitoredMasterAsync(CancellationToken cancellationToken)
    {
        var newest = SentinelHealthEvaluator.FindNewest(await ReadSentinelsAsync(cancellationToken).ConfigureAwait(false));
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
            return $"the master {report.CurrentMaster} is not responding";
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

        var expected = roles.Where(node => node.IsInSync).Select(node => node.Endpoint)
            .Concat(sentinels.Where(one => one.Error is null && one != report).Select(one => one.Endpoint));
        return expected.Except(known.Concat(report.Sentinels.Select(other => other.Endpoint))).ToList() is [var missing, ..]
            ? $"{sentinel} has not discovered {missing} yet"
            : null;
    }

    private async Task<string?> CheckFormationAsync(CancellationToken cancellationToken)
    {
        var description = await DescribeAsync(cancellationToken).ConfigureAwait(false);
        return description.Health == TopologyHealth.Healthy ? null : description.ProblemText;
    }
}
