using System.Collections.Concurrent;
using System.Globalization;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Creates and reshards a Redis Cluster, and performs manual failovers. The cluster nodes handle automatic failover themselves.
/// </summary>
internal sealed class ClusterAdministrator(TopologySpecification initial, AdministeredNodes nodes)
    : IClusterAdministrator, INodeAdministrator
{
    /// <summary>The time to wait before reissuing CLUSTER FAILOVER. A replica abandons a manual failover after 5 seconds.</summary>
    /// <remarks>
    /// A retry is needed if the shard failed over recently, because a master votes for the same shard at most once in twice the node
    /// timeout.
    /// </remarks>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(5.5);

    private static readonly RedisCommand Failover = RedisCommand.Create("CLUSTER", "FAILOVER");

    private readonly GuardedCommands _guarded = new(nodes);
    private readonly ConcurrentDictionary<(RedisEndpoint Node, string Name), string> _originalSettings = new();
    private readonly int _initialMasters = initial.Masters;
    private volatile TopologySpecification _specification = initial;

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, cancellationToken).ConfigureAwait(false);
        var assigned = new HashSet<(string ReplicaId, string MasterId)>();
        await AdministeredNodes.PollAsync(
            token => AdvanceFormationAsync(assigned, token), AdministeredNodes.StepTimeout, "forming the cluster", cancellationToken)
            .ConfigureAwait(false);
        var description = await DescribeAsync(cancellationToken).ConfigureAwait(false);
        nodes.Logger.Formed(ModeNames.Of(RedisMode.Cluster), string.Join(", ", description.Masters));
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken) =>
        ClusterHealthEvaluator.Describe(await ReadAsync(cancellationToken).ConfigureAwait(false));

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        var reports = await ReadAsync(cancellationToken).ConfigureAwait(false);
        var neverPromoted = await nodes.ReadNeverPromotedAsync(cancellationToken).ConfigureAwait(false);
        var (target, isForced) = ClusterFailover.Choose(reports, replica, neverPromoted);
        if (ClusterFailover.GetElectionBlocker(reports, target) is not null)
        {
            // Check the replica again afterward, because its master may have failed or recovered during the wait.
            await WaitUntilElectableAsync(target, cancellationToken).ConfigureAwait(false);
            reports = await ReadAsync(cancellationToken).ConfigureAwait(false);
            (_, isForced) = ClusterFailover.Choose(reports, target);
        }

        var myself = reports.First(report => report.Endpoint == target).Myself!;
        var oldMaster = reports.First(report => report.Endpoint == target).Nodes.First(node => node.Id == myself.MasterId);
        var oldReport = Array.Find(reports, report => report.Error is null && report.Myself?.Id == oldMaster.Id);
        var before = oldReport is null
            ? null
            : await DatasetVersion.TryReadAsync(nodes, oldReport.Endpoint, cancellationToken).ConfigureAwait(false);

        await (isForced
            ? _guarded.ForceFailoverAsync(target, oldMaster.Id, "FORCE", cancellationToken)
            : StartFailoverAsync(target, cancellationToken)).ConfigureAwait(false);
        var attempt = new Deadline(TimeProvider.System, AttemptTimeout);
        var isAnnounced = false;
        await AdministeredNodes.PollAsync(
            async token =>
            {
                var seen = await ReadAsync(token).ConfigureAwait(false);
                var problem = ClusterFailover.GetPendingReason(seen, myself.Id, oldMaster.Id);
                if (!isAnnounced && (problem is null || seen.Any(report => report.Endpoint == target && report.SlotCount > 0)))
                {
                    // Notify clients as soon as the replica is promoted. The old master can take much longer to synchronize with it.
                    isAnnounced = true;
                    await FailoverAnnouncement.PublishAsync(nodes, target, token).ConfigureAwait(false);
                }

                if (problem is not null && attempt.HasPassed)
                {
                    // Retry the failover, and check again whether it must be forced, because the old master may have recovered.
                    // Ignore the reply: a replica that has been promoted in the meantime rejects the command.
                    var mustBeForced = ClusterFailover.MustBeForced(seen, target);
                    isForced |= mustBeForced;
                    var retry = mustBeForced
                        ? _guarded.ForceFailoverAsync(target, oldMaster.Id, "FORCE", token)
                        : nodes.TrySendAsync(target, Failover, token);
                    await retry.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    attempt = new Deadline(TimeProvider.System, AttemptTimeout);
                }

                return problem;
            },
            AdministeredNodes.FailoverTimeout,
            $"failover to {target}",
            cancellationToken).ConfigureAwait(false);
        var oldEndpoint = oldMaster.Endpoint ?? oldReport?.Endpoint ?? target;
        nodes.Logger.FailedOver(ModeNames.Of(RedisMode.Cluster), oldEndpoint, target);

        // If the old master stalls, an automatic failover can promote the replica without waiting for the last writes.
        var isLossless = !isForced && before is not null
            && await before.IsContinuedAsync(nodes, oldReport!.Endpoint, cancellationToken).ConfigureAwait(false);
        return new FailoverResult(oldEndpoint, target, MayHaveLostWrites: !isLossless);
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes)
    {
        nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);
        _specification = _specification with { DataNodes = [.. dataNodes], Masters = Math.Min(_initialMasters, dataNodes.Count) };
    }

    public Task RefreshMembershipAsync(CancellationToken cancellationToken) => AdministeredNodes.PollAsync(
        async token =>
        {
            var steps = ClusterPlan.GetForgetSteps(await ReadForChangeAsync(_specification, token).ConfigureAwait(false));

            // Ignore errors. Redis 7.2 and later propagate CLUSTER FORGET, so a node may no longer know the ID.
            await Task.WhenAll(steps.Select(step => RunAsync(step, token))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return steps is [var first, ..] ? $"{first.Node} still lists a removed node" : null;
        },
        AdministeredNodes.FailoverTimeout,
        "forgetting the removed nodes",
        cancellationToken);

    public async Task ReshardAsync(
        int masters, IReadOnlyCollection<RedisEndpoint> leaving, IProgress<ReshardProgress>? progress, CancellationToken cancellationToken)
    {
        await ReshardAsync(masters, leaving, progress, resharding => resharding.RunAsync(cancellationToken)).ConfigureAwait(false);
        if ((await DescribeAsync(cancellationToken).ConfigureAwait(false)).Masters is [var master, ..])
        {
            await FailoverAnnouncement.PublishAsync(nodes, master, cancellationToken).ConfigureAwait(false);
        }
    }

    public Task ValidateReshardAsync(int masters, IReadOnlyCollection<RedisEndpoint> leaving, CancellationToken cancellationToken) =>
        ReshardAsync(masters, leaving, progress: null, resharding => resharding.ValidateAsync(cancellationToken));

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    /// <summary>Queries the data nodes of a specification. The reports are in the same order as the nodes.</summary>
    public Task<ClusterNodeReport[]> ReadAsync(TopologySpecification specification, CancellationToken cancellationToken) =>
        ClusterNodeReport.ReadAsync(
            specification.DataNodes.Select(node => nodes[node.Endpoint]), nodes.Roles, AdministeredNodes.ReplyTimeout, cancellationToken);

    /// <summary>Queries the data nodes of a specification, and waits briefly for nodes that are slow to respond.</summary>
    public Task<ClusterNodeReport[]> ReadForChangeAsync(TopologySpecification specification, CancellationToken cancellationToken) =>
        nodes.ReadForChangeAsync(
            token => ReadAsync(specification, token),
            reports => reports.Where(report => report.Error is not null).Select(report => report.Endpoint),
            cancellationToken);

    private async Task ReshardAsync(
        int masters, IReadOnlyCollection<RedisEndpoint> leaving, IProgress<ReshardProgress>? progress, Func<Resharding, Task> run)
    {
        var specification = _specification with { Masters = masters };
        foreach (var removed in _originalSettings.Keys.Where(setting => !nodes.DataNodes.Contains(setting.Node)))
        {
            _originalSettings.TryRemove(removed, out _);
        }

        var connections = new MoveConnections(this, nodes, specification);
        await using (connections.ConfigureAwait(false))
        {
            await run(new(connections, new(connections, _originalSettings), specification, leaving) { Progress = progress })
                .ConfigureAwait(false);
        }
    }

    private Task<ClusterNodeReport[]> ReadAsync(CancellationToken cancellationToken) => ReadAsync(_specification, cancellationToken);

    private Task WaitUntilElectableAsync(RedisEndpoint replica, CancellationToken cancellationToken) => AdministeredNodes.PollAsync(
        async token => ClusterFailover.GetElectionBlocker(await ReadAsync(token).ConfigureAwait(false), replica),
        AdministeredNodes.FailoverTimeout,
        $"failover to {replica}",
        cancellationToken);

    /// <summary>Sends CLUSTER FAILOVER until the replica accepts it.</summary>
    /// <remarks>A replica rejects the command if its master is marked as failed, or if its cluster bus link is down.</remarks>
    private Task StartFailoverAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        nodes.Logger.Step(replica, Failover.StepName);
        return AdministeredNodes.PollAsync(TrySendAsync, AdministeredNodes.FailoverTimeout, $"failover to {replica}", cancellationToken);

        async Task<string?> TrySendAsync(CancellationToken token)
        {
            try
            {
                await AdministeredNodes.RunAsync(nodes[replica], Failover, token).ConfigureAwait(false);
                return null;
            }
            catch (RedisAdministrationException exception) when (exception.InnerException is RedisServerException rejection
                && rejection.ServerMessage.Contains("FAILOVER FORCE", StringComparison.Ordinal))
            {
                return exception.Message;
            }
        }
    }

    /// <summary>
    /// Sends each node its next cluster setup commands. Returns the reason that the cluster isn't ready yet, or null when it is.
    /// </summary>
    private async Task<string?> AdvanceFormationAsync(HashSet<(string, string)> assigned, CancellationToken cancellationToken)
    {
        var specification = _specification;
        var reports = await ReadAsync(specification, cancellationToken).ConfigureAwait(false);
        if (Array.Find(reports, report => report.Error is not null) is { } failed)
        {
            return failed.Error!.Contains("cluster support disabled", StringComparison.Ordinal)
                ? throw new RedisAdministrationException(
                    $"{failed.Endpoint} does not have cluster mode enabled. Start it with cluster-enabled yes.")
                : failed.Error;
        }

        foreach (var step in ClusterPlan.Next(specification, reports))
        {
            // Send REPLICATE only once per replica and master, because repeating it restarts the synchronization. A replica that connects
            // to the master's TLS port appears to have the wrong master address until it has finished synchronizing.
            var myself = reports.First(report => report.Endpoint == step.Node).Myself!;
            if (step.Arguments is not ["REPLICATE", var masterId] || assigned.Add((myself.Id, masterId)) || myself.MasterId != masterId)
            {
                await ExecuteStepAsync(step, myself, cancellationToken).ConfigureAwait(false);
            }
        }

        return ClusterPlan.GetPendingReason(reports);
    }

    private async Task ExecuteStepAsync(ClusterStep step, ClusterNode observed, CancellationToken cancellationToken)
    {
        try
        {
            await (step.Arguments is ["FAILOVER", var mode]
                ? _guarded.ForceFailoverAsync(step.Node, observed.MasterId!, mode, cancellationToken)
                : RunAsync(step, cancellationToken)).ConfigureAwait(false);
        }
        catch (RedisAdministrationException exception) when (step.Arguments[0] == "ADDSLOTSRANGE" && IsUnknown(exception))
        {
            var first = int.Parse(step.Arguments[1], CultureInfo.InvariantCulture);
            var last = int.Parse(step.Arguments[2], CultureInfo.InvariantCulture);
            var slots = Enumerable.Range(first, last - first + 1).Select(slot => slot.ToString(CultureInfo.InvariantCulture));
            await RunAsync(new ClusterStep(step.Node, ["ADDSLOTS", .. slots]), cancellationToken).ConfigureAwait(false);
        }
    }

    public Task RunAsync(ClusterStep step, CancellationToken cancellationToken)
    {
        RedisArgument[] arguments = [.. step.Arguments.Select(argument => (RedisArgument)argument)];
        return step.Arguments is ["RESET", "SOFT"]
            ? _guarded.DetachAsync(step.Node, cancellationToken)
            : nodes.RunAsync(step.Node, RedisCommand.Create("CLUSTER", arguments), cancellationToken);
    }

    /// <summary>Returns whether the server rejected a subcommand as unknown. ADDSLOTSRANGE requires Redis 7 or later.</summary>
    private static bool IsUnknown(RedisAdministrationException exception) =>
        exception.InnerException is RedisServerException { Code: "ERR" } error
        && error.ServerMessage.Contains("unknown", StringComparison.OrdinalIgnoreCase);
}
