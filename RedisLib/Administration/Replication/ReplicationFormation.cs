using System.Collections.Immutable;

namespace RedisLib.Administration.Replication;

/// <summary>Configures data nodes as one master and its replicas.</summary>
internal sealed class ReplicationFormation(AdministeredNodes nodes)
{
    private const string RecoveryHint = "Run REPLICAOF on the nodes that should become replicas. This discards their data.";

    /// <summary>
    /// The data nodes that have been in sync with this topology. If one of them restarts as a master, its data is known to come
    /// from this topology.
    /// </summary>
    /// <remarks>Health checks and repairs can update the set concurrently.</remarks>
    private ImmutableHashSet<RedisEndpoint> _syncedNodes = [];

    /// <summary>The nodes that were up to date with the master when the topology was last in sync, or null if unknown.</summary>
    private ImmutableHashSet<RedisEndpoint>? _current;

    /// <summary>
    /// Chooses the master. A master that already has replicas is preferred, followed by the last known master. Among several other masters,
    /// one that holds up-to-date data is chosen, or the first node if all are empty.
    /// </summary>
    /// <exception cref="RedisAdministrationException">Multiple masters hold unrelated data, or only stale data remains.</exception>
    public async Task<RedisEndpoint> ChooseMasterAsync(
        RedisEndpoint? lastMaster, CancellationToken cancellationToken)
    {
        var reports = await ReadAllRolesAsync(cancellationToken).ConfigureAwait(false);
        var masters = reports.Where(report => report.Role?.Role == NodeRole.Master).ToList();
        if (FindReplicatedMaster(reports) is { } followed)
        {
            return followed;
        }

        if (masters.Exists(master => master.Endpoint == lastMaster))
        {
            return lastMaster!.Value;
        }

        if (masters is [var only])
        {
            return only.Endpoint;
        }

        if (masters.Count == 0)
        {
            return reports.MaxBy(report => report.Role?.Offset ?? -1)!.Endpoint;
        }

        var copies = new KeyCounts(
            await Task.WhenAll(masters.Select(master => ReadKeysAsync(master.Endpoint, cancellationToken))).ConfigureAwait(false));
        var first = nodes.DataNodes[0];
        var isLastMaster = _current is not null && masters.Exists(master => master.Endpoint == first);

        // The last master counts even if it has no keys, because its writes may have been deletions.
        var holders = isLastMaster ? [.. copies.NodesWithKeys.Union([first])] : copies.NodesWithKeys;
        if (holders.Count > 1 && !holders.All(_syncedNodes.Contains))
        {
            throw new RedisAdministrationException(
                $"{string.Join(" and ", holders)} are primaries with separate data, so replicating from one would erase the others. "
                + RecoveryHint);
        }

        // Prefer the last master over lagging copies. Fail if it has lost its data and only lagging copies remain.
        return isLastMaster && _current!.Contains(first) && await HasLoadedWritesAsync(first, cancellationToken).ConfigureAwait(false)
            ? first
            : copies.ChooseMaster(lastMaster: first, _current);
    }

    /// <summary>Promotes the given node if necessary and makes all other reachable nodes its replicas.</summary>
    /// <exception cref="RedisAdministrationException">A node would lose data. In that case, no node is modified.</exception>
    public Task FollowAsync(RedisEndpoint master, CancellationToken cancellationToken) =>
        FollowAsync(master, nodes.DataNodes, cancellationToken);

    /// <summary>Makes the selected nodes replicas of the master. The master is promoted only if it's also selected.</summary>
    /// <exception cref="RedisAdministrationException">A node would lose data. In that case, no node is modified.</exception>
    public async Task FollowAsync(RedisEndpoint master, IReadOnlyList<RedisEndpoint> selected, CancellationToken cancellationToken)
    {
        async Task<DataNodeReport[]> ReadSelectedAsync() =>
            [.. (await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false)).Where(report => selected.Contains(report.Endpoint))];

        var others = (await ReadSelectedAsync().ConfigureAwait(false))
            .Where(report => report.Role?.Role == NodeRole.Master && report.Endpoint != master)
            .ToList();

        // Check before pausing too, so that repeated attempts don't interrupt the clients of a master that can't be demoted anyway.
        await ThrowIfDataLossAsync(master, others, cancellationToken).ConfigureAwait(false);
        var pause = await WritePause.BeginAsync(nodes, others.Select(report => report.Endpoint), cancellationToken).ConfigureAwait(false);
        await using var held = pause.ConfigureAwait(false);
        var reports = await ReadSelectedAsync().ConfigureAwait(false);
        ThrowIfRetired(reports);
        await ThrowIfDataLossAsync(master, reports, cancellationToken).ConfigureAwait(false);
        foreach (var report in reports.Where(report => report.Role is not null))
        {
            if (report.Endpoint == master && report.Role!.Role != NodeRole.Master)
            {
                await nodes.RunAsync(master, RedisCommand.Create("REPLICAOF", "NO", "ONE"), cancellationToken).ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(master, cancellationToken).ConfigureAwait(false);
            }
            else if (report.Endpoint != master && report.Role!.Master != master)
            {
                if (report.Role.Role == NodeRole.Master)
                {
                    pause.ThrowIfNotPaused(report.Endpoint);
                }

                await nodes.RunAsync(report.Endpoint, RedisCommand.Create("REPLICAOF", master.Host, master.Port), cancellationToken)
                    .ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(report.Endpoint, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until every reachable node is synchronized with the master.</summary>
    public Task WaitUntilSyncedAsync(
        RedisEndpoint master, TimeSpan timeout, CancellationToken cancellationToken) => AdministeredNodes.PollAsync(
            async token =>
            {
                var reachable = (await nodes.ReadRolesAsync(token).ConfigureAwait(false)).Where(report => report.Role is not null).ToList();
                var problem = reachable.Select(report => GetSyncError(report, master)).FirstOrDefault(problem => problem is not null);
                if (problem is null)
                {
                    var current = ImmutableHashSet.CreateRange(reachable.Select(report => report.Endpoint));
                    _current = current;
                    ImmutableInterlocked.Update(ref _syncedNodes, static (members, joined) => members.Union(joined), current);
                }

                return problem;
            },
            timeout,
            $"syncing with {master}",
            cancellationToken);

    /// <summary>
    /// Stops treating a node as in sync if it acts as a second master and has accepted writes. Otherwise, after a restart it would be
    /// mistaken for a node that only has stale data.
    /// </summary>
    public async Task RemoveDivergedNodesAsync(TopologyDescription seen, CancellationToken cancellationToken)
    {
        foreach (var node in seen.Nodes.Where(node => node.Role == NodeRole.Master && !seen.Masters.Contains(node.Endpoint))
            .Select(node => node.Endpoint))
        {
            try
            {
                if (_syncedNodes.Contains(node) && await CommandStats.HasChangedAsync(nodes, node, cancellationToken).ConfigureAwait(false))
                {
                    ImmutableInterlocked.Update(ref _syncedNodes, static (members, left) => members.Remove(left), node);
                }
            }
            catch (RedisAdministrationException)
            {
                // The node has exited or stopped responding. It is checked again the next time the topology is described.
            }
        }
    }

    /// <summary>Throws if a migration has retired any node, so that a retired topology is not made writable again by accident.</summary>
    /// <exception cref="RedisAdministrationException">A node is retired.</exception>
    public static void ThrowIfRetired(IReadOnlyList<DataNodeReport> reports)
    {
        if (reports.FirstOrDefault(report => report.Role?.Master is { Port: 0 }) is { } retired)
        {
            throw new RedisAdministrationException(
                $"{retired.Endpoint} was retired by a migration. "
                + "Migrate back, or run REPLICAOF NO ONE on it to continue with its old data.");
        }
    }

    /// <summary>Returns the only node that reports the master role, or null if there is none.</summary>
    /// <exception cref="RedisAdministrationException">Multiple nodes report the master role.</exception>
    public static DataNodeReport? GetSingleMaster(IReadOnlyList<DataNodeReport> reports)
    {
        var masters = reports.Where(report => report.Role?.Role == NodeRole.Master).ToList();
        return masters.Count <= 1 ? masters.FirstOrDefault() : throw new RedisAdministrationException(
            $"{string.Join(" and ", masters.Select(master => master.Endpoint))} are primaries, but a failover requires "
            + $"exactly one primary. {RecoveryHint}");
    }

    /// <summary>Throws if any node would lose data by becoming a replica of the master. A new replica discards its own dataset.</summary>
    /// <exception cref="RedisAdministrationException">A node has data that the master doesn't have.</exception>
    public async Task ThrowIfDataLossAsync(
        RedisEndpoint master, IReadOnlyList<DataNodeReport> reports, CancellationToken cancellationToken)
    {
        foreach (var report in reports.Where(one => one.Role is not null && one.Endpoint != master && one.Role.Master != master))
        {
            var node = report.Endpoint;
            var isMaster = report.Role!.Role == NodeRole.Master;
            var nodeVersion = await DatasetVersion.ReadAsync(nodes, node, cancellationToken).ConfigureAwait(false);

            // Read the master last. Otherwise, a write that reaches the node between the two reads looks like data that the master lacks.
            var masterVersion = await DatasetVersion.ReadAsync(nodes, master, cancellationToken).ConfigureAwait(false);
            if (nodeVersion.WouldLoseData(masterVersion, isMaster)
                && !(isMaster && await IsUnchangedSinceRestartAsync(node, cancellationToken).ConfigureAwait(false)))
            {
                throw new RedisAdministrationException(
                    $"{node} holds data that {master} does not have, so it was not made a replica. To discard the data on {node}, "
                    + $"run REPLICAOF {master.Host} {master.Port} on {node}. "
                    + $"To discard the data on {master} instead, run REPLICAOF {node.Host} {node.Port} on {master}.");
            }
        }
    }

    /// <summary>
    /// Queries the roles of the data nodes, retrying until all of them respond to the same query. Any unresponsive node could be the
    /// master.
    /// </summary>
    /// <exception cref="RedisAdministrationException">A node didn't respond in time.</exception>
    private async Task<DataNodeReport[]> ReadAllRolesAsync(CancellationToken cancellationToken)
    {
        DataNodeReport[] reports = [];
        await AdministeredNodes.PollAsync(
            async token =>
            {
                reports = await nodes.ReadRolesAsync(token).ConfigureAwait(false);
                return Array.Find(reports, report => report.Role is null)?.Error;
            },
            AdministeredNodes.StepTimeout,
            "querying the node roles",
            cancellationToken).ConfigureAwait(false);
        return reports;
    }

    private async Task<(RedisEndpoint Node, long Keys)> ReadKeysAsync(
        RedisEndpoint node, CancellationToken cancellationToken) =>
        (node, KeyCounts.Parse((await nodes.RunAsync(node, KeyCounts.Command, cancellationToken).ConfigureAwait(false)).AsString()));

    /// <summary>Returns whether a node loaded writes from its append-only file at startup, and hasn't changed since.</summary>
    /// <remarks>This distinguishes a node whose keys were deleted from one that has lost its files.</remarks>
    private async Task<bool> HasLoadedWritesAsync(RedisEndpoint node, CancellationToken cancellationToken)
    {
        var info = InfoReply.Parse((await nodes.RunAsync(node, RedisCommand.Create("INFO"), cancellationToken).ConfigureAwait(false))
            .AsString());
        return info.GetNumber("aof_current_size") > info.GetNumber("aof_base_size")
            && !await CommandStats.HasChangedAsync(nodes, node, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns whether a known node of this topology has restarted from disk and has not been modified since. Such a node has lost its
    /// replication history, but its data is no newer than the current master's.
    /// </summary>
    private async Task<bool> IsUnchangedSinceRestartAsync(RedisEndpoint node, CancellationToken cancellationToken) =>
        _syncedNodes.Contains(node) && !await CommandStats.HasChangedAsync(nodes, node, cancellationToken).ConfigureAwait(false);

    /// <summary>Returns the master that has the most replicas, or null if no master has any.</summary>
    private static RedisEndpoint? FindReplicatedMaster(IReadOnlyList<DataNodeReport> reports) => reports
        .Where(report => report.Role?.Role == NodeRole.Master)
        .Select(master => (master.Endpoint, Followers: reports.Count(report => report.Role?.Master == master.Endpoint)))
        .Where(master => master.Followers > 0)
        .OrderByDescending(master => master.Followers)
        .Select(master => (RedisEndpoint?)master.Endpoint)
        .FirstOrDefault();

    private static string? GetSyncError(DataNodeReport report, RedisEndpoint master) => report.Endpoint == master
        ? (report.Role!.Role == NodeRole.Master ? null : $"{master} is not a primary")
        : report.Role!.Master != master ? $"{report.Endpoint} is not a replica of {master}"
        : report.Role.IsLinkUp ? null
        : $"{report.Endpoint} has not finished synchronizing with {master}";
}
