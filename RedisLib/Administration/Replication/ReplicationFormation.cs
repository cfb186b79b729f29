using System.Collections.Immutable;

namespace RedisLib.Administration.Replication;

/// <summary>Makes data nodes a master with replicas.</summary>
internal sealed class ReplicationFormation(TopologySpecification specification, AdministeredNodes nodes)
{
    private const string Remedy = "run REPLICAOF on those that are to follow, which drops their data.";

    /// <summary>
    /// The data nodes that have been in sync in this topology, in the last run or since the administrator was made. One of them that comes
    /// back as a master with data has what it had as a part of this topology. A look and a repair may change them at the same time.
    /// </summary>
    private ImmutableHashSet<RedisEndpoint> _members = [.. specification.LastInSync];

    /// <summary>The members that had all that the master had when the topology was in sync last; null if unknown.</summary>
    private ImmutableHashSet<RedisEndpoint>? _current = specification.LastCurrent?.ToImmutableHashSet();

    /// <summary>
    /// The node that is to be the master: the one that others follow, else the one that holds data, else the first. Of copies of the same
    /// data it is the best.
    /// </summary>
    /// <exception cref="RedisAdministrationException">Several nodes hold data of their own and none follows another.</exception>
    public async Task<RedisEndpoint> ChooseMasterAsync(
        RedisEndpoint? lastMaster, CancellationToken cancellationToken)
    {
        var reports = await ReadAllRolesAsync(cancellationToken).ConfigureAwait(false);
        var masters = reports.Where(report => report.Role?.Role == NodeRole.Master).ToList();
        if (FollowedMaster(reports) is { } followed)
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
        var holders = string.Join(" and ", copies.Holders);
        if (copies.Holders.Count > 1 && !copies.Holders.All(_members.Contains))
        {
            throw new RedisAdministrationException(
                $"{holders} are masters with data of their own, and to follow one of them would wipe the others: {Remedy}");
        }

        // The last master supersedes lagging copies. If it has lost its data, only those old copies are left.
        return copies.Best(lastMaster: nodes.DataNodes[0], _current) ?? throw new RedisAdministrationException(copies.NoneIsCurrent);
    }

    /// <summary>Makes every node follow the master that does not do so yet. A node that does not answer is left out.</summary>
    /// <exception cref="RedisAdministrationException">A node has data that would be lost; then no node has been changed.</exception>
    public async Task FollowAsync(RedisEndpoint master, CancellationToken cancellationToken)
    {
        var others = (await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false))
            .Where(report => report.Role?.Role == NodeRole.Master && report.Endpoint != master);
        var pause = await WritePause.BeginAsync(nodes, others.Select(report => report.Endpoint), cancellationToken).ConfigureAwait(false);
        await using var held = pause.ConfigureAwait(false);
        var reports = await nodes.ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        RefuseRetired(reports);
        await RefuseToWipeAsync(master, reports, cancellationToken).ConfigureAwait(false);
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
                    pause.RefuseUnlessHeld(report.Endpoint);
                }

                await nodes.RunAsync(report.Endpoint, RedisCommand.Create("REPLICAOF", master.Host, master.Port), cancellationToken)
                    .ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(report.Endpoint, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits until every node that answers follows the master and has its data.</summary>
    public Task WaitUntilSyncedAsync(
        RedisEndpoint master, TimeSpan timeout, CancellationToken cancellationToken) => AdministeredNodes.UntilAsync(
            async token =>
            {
                var answering = (await nodes.ReadRolesAsync(token).ConfigureAwait(false)).Where(report => report.Role is not null).ToList();
                var problem = answering.Select(report => SyncProblem(report, master)).FirstOrDefault(problem => problem is not null);
                if (problem is null)
                {
                    var current = ImmutableHashSet.CreateRange(answering.Select(report => report.Endpoint));
                    _current = current;
                    ImmutableInterlocked.Update(ref _members, static (members, joined) => members.Union(joined), current);
                }

                return problem;
            },
            timeout,
            $"syncing with {master}",
            cancellationToken);

    /// <summary>
    /// Counts a node no longer as a member that is a master beside the master and has served writes: once it is started again it looks
    /// like one that has nothing but old data.
    /// </summary>
    public async Task ForgetStrayedAsync(TopologyDescription seen, CancellationToken cancellationToken)
    {
        foreach (var node in seen.Nodes.Where(node => node.Role == NodeRole.Master && !seen.Masters.Contains(node.Endpoint))
            .Select(node => node.Endpoint))
        {
            try
            {
                if (_members.Contains(node) && await ServedCommands.HaveChangedAsync(nodes, node, cancellationToken).ConfigureAwait(false))
                {
                    ImmutableInterlocked.Update(ref _members, static (members, left) => members.Remove(left), node);
                }
            }
            catch (RedisAdministrationException)
            {
                // It has ended or hangs since it was seen; the next description asks again.
            }
        }
    }

    /// <summary>Refuses to give a master to a topology whose writes a migration has moved elsewhere.</summary>
    /// <exception cref="RedisAdministrationException">A node is retired.</exception>
    public static void RefuseRetired(IReadOnlyList<DataNodeReport> reports)
    {
        if (reports.FirstOrDefault(report => report.Role?.Master is { Port: 0 }) is { } retired)
        {
            throw new RedisAdministrationException(
                $"{retired.Endpoint} is retired by a migration. Migrate back, or run REPLICAOF NO ONE on it to go on from its old data.");
        }
    }

    /// <summary>The node that says it is the master, or null when none does.</summary>
    /// <exception cref="RedisAdministrationException">Several nodes report that role.</exception>
    public static DataNodeReport? OnlyMaster(IReadOnlyList<DataNodeReport> reports)
    {
        var masters = reports.Where(report => report.Role?.Role == NodeRole.Master).ToList();
        return masters.Count <= 1 ? masters.FirstOrDefault() : throw new RedisAdministrationException(
            $"{string.Join(" and ", masters.Select(master => master.Endpoint))} are masters, so there is not one that "
            + $"can hand over: {Remedy}");
    }

    /// <summary>A node that is made a replica drops all it has, so it must have nothing that is not the master's.</summary>
    /// <exception cref="RedisAdministrationException">A node has data that the master lacks.</exception>
    public async Task RefuseToWipeAsync(
        RedisEndpoint master, IReadOnlyList<DataNodeReport> reports, CancellationToken cancellationToken)
    {
        var toFollow =
            reports.Where(report => report.Role is not null && report.Endpoint != master && report.Role.Master != master).ToList();
        if (toFollow.Count == 0)
        {
            return;
        }

        var kept = await DatasetVersion.ReadAsync(nodes, master, cancellationToken).ConfigureAwait(false);
        foreach (var report in toFollow)
        {
            var node = report.Endpoint;
            var isMaster = report.Role!.Role == NodeRole.Master;
            var holding = await DatasetVersion.ReadAsync(nodes, node, cancellationToken).ConfigureAwait(false);
            if (holding.WouldBeLostUnder(kept, isMaster)
                && !(isMaster && await IsBackFromDiskAsync(node, cancellationToken).ConfigureAwait(false)))
            {
                throw new RedisAdministrationException(
                    $"{node} holds data that {master} does not have, so it is not made to follow it. To drop the data of {node}, "
                    + $"run REPLICAOF {master.Host} {master.Port} on {node}; "
                    + $"to drop that of {master} instead, run REPLICAOF {node.Host} {node.Port} on {master}.");
            }
        }
    }

    /// <summary>Asks the data nodes for their roles until all have answered at the same time: a node left out may be the master.</summary>
    /// <exception cref="RedisAdministrationException">A node does not answer.</exception>
    private async Task<DataNodeReport[]> ReadAllRolesAsync(CancellationToken cancellationToken)
    {
        DataNodeReport[] reports = [];
        await AdministeredNodes.UntilAsync(
            async token =>
            {
                reports = await nodes.ReadRolesAsync(token).ConfigureAwait(false);
                return Array.Find(reports, report => report.Role is null)?.Problem;
            },
            AdministeredNodes.StepTimeout,
            "asking for the roles",
            cancellationToken).ConfigureAwait(false);
        return reports;
    }

    private async Task<(RedisEndpoint Node, long Keys)> ReadKeysAsync(
        RedisEndpoint node, CancellationToken cancellationToken) =>
        (node, KeyCounts.Parse((await nodes.RunAsync(node, KeyCounts.Command, cancellationToken).ConfigureAwait(false)).AsString()));

    /// <summary>
    /// Whether a master of this topology has been started again from its disk and nothing has happened to it since. It forgot its history,
    /// for an append-only file has none, but has nothing newer than the data that the others continued from.
    /// </summary>
    private async Task<bool> IsBackFromDiskAsync(RedisEndpoint node, CancellationToken cancellationToken) =>
        _members.Contains(node) && !await ServedCommands.HaveChangedAsync(nodes, node, cancellationToken).ConfigureAwait(false);

    /// <summary>The master that most others name as theirs, provided that it says so itself.</summary>
    private static RedisEndpoint? FollowedMaster(IReadOnlyList<DataNodeReport> reports) => reports
        .Where(report => report.Role?.Role == NodeRole.Master)
        .Select(master => (master.Endpoint, Followers: reports.Count(report => report.Role?.Master == master.Endpoint)))
        .Where(master => master.Followers > 0)
        .OrderByDescending(master => master.Followers)
        .Select(master => (RedisEndpoint?)master.Endpoint)
        .FirstOrDefault();

    private static string? SyncProblem(DataNodeReport report, RedisEndpoint master) => report.Endpoint == master
        ? (report.Role!.Role == NodeRole.Master ? null : $"{master} is not a master")
        : report.Role!.Master != master ? $"{report.Endpoint} does not follow {master}"
        : report.Role.IsLinkUp ? null
        : $"{report.Endpoint} has not got the data of {master} yet";
}
