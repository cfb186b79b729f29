using System.Net;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Determines which commands are still needed to form a cluster, based on the current state of all nodes. The caller repeats this until no
/// steps remain, so the same logic handles new nodes, partially formed clusters, and nodes that restart with existing data.
/// </summary>
internal static partial class ClusterPlan
{
    /// <summary>
    /// Returns the steps that can run now. The list is empty if the cluster is fully formed or is waiting for gossip to propagate.
    /// </summary>
    /// <param name="specification">
    /// The desired topology. In a new cluster, the first <see cref="TopologySpecification.Masters"/> nodes become masters.
    /// </param>
    /// <param name="reports">A successful report from every node, in the same order as in the specification.</param>
    /// <exception cref="RedisAdministrationException">
    /// The nodes belong to different clusters, a lost master has no replica, or its most up-to-date replica can't be determined.
    /// </exception>
    public static IReadOnlyList<ClusterStep> Next(TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports)
    {
        ThrowIfSeparateClusters(specification, reports);
        List<ClusterStep> steps = [.. GetAddSlotsSteps(specification, reports), .. GetEpochSteps(specification, reports)];
        var meetSteps = GetMeetSteps(specification, reports).ToList();
        steps.AddRange(meetSteps.OfType<ClusterStep>());
        if (steps.Count == 0 && meetSteps.Count == 0)
        {
            // Promote orphaned replicas first, so that new nodes are assigned to them instead of to masters that already have replicas.
            steps.AddRange(reports.Any(report => IsOrphan(report, reports))
                ? GetPromotionCandidates(reports).Select(candidate => ClusterStep.Create(candidate.Endpoint, "FAILOVER", "FORCE"))
                : GetReplicateSteps(reports).Concat(GetReconnectSteps(reports)).Concat(GetOpenSlotSteps(reports)));
        }

        // Fail immediately if slots are lost, because waiting can't recover their data.
        return steps.Count > 0 || meetSteps.Count > 0 || DescribeLostSlots(reports) is not { } problem
            ? steps
            : throw new RedisAdministrationException(problem);
    }

    /// <summary>Returns the reason that the cluster isn't fully formed yet, or null if it is.</summary>
    public static string? GetPendingReason(IReadOnlyList<ClusterNodeReport> reports)
    {
        foreach (var report in reports)
        {
            var problem = report.Error
                ?? (report.Myself is not { } myself ? $"{report.Endpoint} does not list itself in CLUSTER NODES"
                : !report.IsStateOk ? $"{report.Endpoint} reports that the cluster is down"
                : reports.FirstOrDefault(other => !Knows(report, other)) is { } unknown
                    ? $"{report.Endpoint} has not discovered {unknown.Endpoint} yet"
                : IsUnassigned(myself) ? $"{report.Endpoint} has neither slots nor a primary"
                : IsOrphan(report, reports) ? $"{report.Endpoint} is a replica of a lost primary and has not been promoted yet"
                : report.Role is not { IsLinkUp: true } ? $"{report.Endpoint} has not synchronized with its primary yet"
                : HasOutdatedEpoch(report, reports) ? $"{report.Endpoint} does not have its primary's configuration epoch yet"
                : null);
            if (problem is not null)
            {
                return problem;
            }
        }

        return DescribeLostSlots(reports) ?? DescribeDisagreement(reports);
    }

    /// <summary>Returns the steps that make every responding node forget the stopped nodes that are no longer in the cluster.</summary>
    /// <param name="reports">A report from every node that is still in the cluster.</param>
    public static IReadOnlyList<ClusterStep> GetForgetSteps(IReadOnlyList<ClusterNodeReport> reports)
    {
        var removed = reports.SelectMany(report => report.Nodes)
            .Where(node => !reports.Any(report => report.Myself is { } myself ? myself.Id == node.Id : report.Endpoint == node.Endpoint))
            .GroupBy(node => node.Id, StringComparer.Ordinal)
            .Where(views => views.All(view => view.Slots.Count == 0 && !view.Flags.Contains("handshake"))
                && views.Any(view => !view.IsLinkConnected || view.Flags.Contains("fail")))
            .Select(views => views.Key)
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. reports.SelectMany(report => report.Nodes.Where(node => removed.Contains(node.Id))
                .Select(node => ClusterStep.Create(report.Endpoint, "FORGET", node.Id))),
        ];
    }

    /// <summary>
    /// Returns an error message if any slots belong to a master that no longer exists and has no replica, for example because its data
    /// directory was deleted. Otherwise, returns null.
    /// </summary>
    private static string? DescribeLostSlots(IReadOnlyList<ClusterNodeReport> reports)
    {
        var isServed = Served(reports.Select(report => report.Myself!));
        var lost = reports.SelectMany(report => report.Nodes)
            .Where(owner => !reports.Any(report => report.Myself!.Id == owner.Id || report.Myself.MasterId == owner.Id))
            .SelectMany(owner => owner.Slots)
            .Distinct()
            .SelectMany(slots => Gaps(slots, isServed))
            .ToList();
        return lost.Count == 0 ? null
            : $"the slots {string.Join(", ", lost)} belong to a primary that is no longer in the cluster and has no replica. "
            + "Restore its data directory and restart it, or delete the data on all nodes to start with an empty cluster";
    }

    private static IEnumerable<ClusterStep> GetAddSlotsSteps(TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports)
    {
        var isServed = Served(reports.SelectMany(report => report.Nodes));
        for (var master = 0; master < specification.Masters; master++)
        {
            var owner = reports[master].Myself!.MasterId is null
                ? reports[master]
                : reports.First(report => report.Myself!.MasterId is null);
            foreach (var slots in Gaps(GetSlotRange(master, specification.Masters), isServed))
            {
                yield return ClusterStep.Create(owner.Endpoint, "ADDSLOTSRANGE", $"{slots.First}", $"{slots.Last}");
            }
        }
    }

    private static bool[] Served(IEnumerable<ClusterNode> owners)
    {
        var isServed = new bool[HashSlot.Count];
        foreach (var slots in owners.SelectMany(owner => owner.Slots))
        {
            isServed.AsSpan(slots.First, slots.Count).Fill(true);
        }

        return isServed;
    }

    /// <summary>Returns the subranges of the specified slot range that no node serves.</summary>
    private static IEnumerable<SlotRange> Gaps(SlotRange range, bool[] isServed)
    {
        for (var slot = range.First; slot <= range.Last; slot++)
        {
            var first = slot;
            while (slot <= range.Last && !isServed[slot])
            {
                slot++;
            }

            if (slot > first)
            {
                yield return new SlotRange(first, slot - 1);
            }
        }
    }

    /// <summary>
    /// Returns the steps that give each new master, and every node of a new cluster, a distinct configuration epoch. Redis accepts
    /// SET-CONFIG-EPOCH only on a node that doesn't know any other nodes.
    /// </summary>
    /// <remarks>
    /// Nodes that resolve collisions concurrently can leave a replica with the same epoch as its master. If that's the highest epoch, a
    /// takeover doesn't increment it, and the old master can reclaim its slots.
    /// </remarks>
    private static IEnumerable<ClusterStep> GetEpochSteps(
        TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports) => reports
        .Take(reports.All(report => report.Nodes.Count == 1) ? reports.Count : specification.Masters)
        .Select((report, index) => (report, Epoch: index + 1))
        .Where(node => node.report.Nodes.Count == 1 && node.report.Myself!.ConfigEpoch == 0)
        .Select(node => ClusterStep.Create(node.report.Endpoint, "SET-CONFIG-EPOCH", $"{node.Epoch}"));

    /// <summary>
    /// Returns the steps that reconnect replicas to a master whose address has changed, for example after TLS is enabled. A Redis 7.0
    /// replica that learns the new address through gossip keeps connecting to the old address.
    /// </summary>
    private static IEnumerable<ClusterStep> GetReconnectSteps(IReadOnlyList<ClusterNodeReport> reports) =>
        from replica in reports
        from master in reports
        where master.Myself is { MasterId: null } myself && myself.Id == replica.Myself!.MasterId && IPAddress.IsValid(master.Endpoint.Host)
        where replica.Role is { IsDisconnected: true, IsCopying: false, Master: { } configured } && configured != master.Endpoint
        select ClusterStep.Create(replica.Endpoint, "REPLICATE", master.Myself!.Id);

    /// <summary>
    /// Returns the steps that tell a node who owns a slot that it's importing. The node ignores gossip about such a slot, so it doesn't
    /// notice if the source fails over. The slot stays open.
    /// </summary>
    private static IEnumerable<ClusterStep> GetOpenSlotSteps(IReadOnlyList<ClusterNodeReport> reports) =>
        from importer in reports
        from open in importer.Myself!.OpenSlots
        where open.TargetId == importer.Myself!.Id && !Owns(importer.Myself, open.Slot)
        from owner in reports.Select(report => report.Myself!)
        where Owns(owner, open.Slot) && importer.Nodes.Any(seen => seen.Id == owner.Id && seen.MasterId is null && !Owns(seen, open.Slot))
        select ClusterStep.Create(importer.Endpoint, "SETSLOT", $"{open.Slot}", "NODE", owner.Id);

    /// <summary>
    /// Returns the most up-to-date replica of each master that no longer exists, for example because its data directory was deleted.
    /// </summary>
    /// <remarks>
    /// A replica that starts after its master has failed never fails over automatically, because it can't tell how old its data is.
    /// </remarks>
    private static IEnumerable<ClusterNodeReport> GetPromotionCandidates(IReadOnlyList<ClusterNodeReport> reports) => reports
        .Where(report => IsOrphan(report, reports))
        .GroupBy(report => report.Myself!.MasterId, report => (Report: report, report.Copy), StringComparer.Ordinal)
        .Where(orphans => orphans.All(orphan => orphan.Copy is not null))
        .Select(orphans => SelectBestReplica([.. orphans.Select(orphan => (orphan.Report, orphan.Copy!.Value))]));

    private static ClusterNodeReport SelectBestReplica(List<(ClusterNodeReport Report, StaleCopy Copy)> orphans)
    {
        var best = orphans.MaxBy(orphan => (orphan.Copy.Offset, orphan.Copy.Keys));
        return !orphans.Exists(orphan => orphan.Copy.MayHaveMoreThan(best.Copy)) ? best.Report : throw new RedisAdministrationException(
            $"{string.Join(" and ", orphans.Select(orphan => $"{orphan.Report.Endpoint} ({orphan.Copy.Keys} keys)"))} "
            + "are replicas of a lost primary, and the most up-to-date replica cannot be determined. "
            + "Run CLUSTER FAILOVER FORCE on the replica that you want to keep. The others will discard their data.");
    }

    /// <summary>Returns whether a node is a replica of a master that still owns slots but is no longer one of the nodes.</summary>
    private static bool IsOrphan(ClusterNodeReport report, IReadOnlyList<ClusterNodeReport> reports) =>
        report.Myself?.MasterId is { } masterId
        && !reports.Any(other => other.Myself?.Id == masterId)
        && report.Nodes.Any(node => node.Id == masterId && node.Slots.Count > 0);

    /// <summary>Returns whether a replica is unaware of its master's latest configuration epoch.</summary>
    /// <remarks>
    /// A master can change its epoch to resolve a collision with a new node. If it fails before its replica receives the new epoch, the
    /// other masters reject the replica's failover requests.
    /// </remarks>
    private static bool HasOutdatedEpoch(ClusterNodeReport replica, IReadOnlyList<ClusterNodeReport> reports) => replica.Nodes
        .Where(seen => seen.Id == replica.Myself!.MasterId)
        .Any(seen => reports.Any(master => master.Myself?.Id == seen.Id && master.Myself.ConfigEpoch > seen.ConfigEpoch));

    /// <summary>Returns whether a node has no role yet. A master that is importing its first slot can already have keys.</summary>
    private static bool IsUnassigned(ClusterNode node) => node is { MasterId: null, Slots.Count: 0, OpenSlots.Count: 0 };

    /// <summary>Returns the steps that make each node without slots a replica of the master that has the fewest replicas.</summary>
    private static IEnumerable<ClusterStep> GetReplicateSteps(IReadOnlyList<ClusterNodeReport> reports)
    {
        var replicasOf = reports.Select(report => report.Myself!).Where(node => node.Slots.Count > 0).ToDictionary(node => node.Id, _ => 0);
        foreach (var masterId in reports.Select(report => report.Myself!.MasterId).OfType<string>().Where(replicasOf.ContainsKey))
        {
            replicasOf[masterId]++;
        }

        foreach (var report in reports.Where(report => IsUnassigned(report.Myself!)))
        {
            var masterId = replicasOf.MinBy(master => master.Value).Key;
            replicasOf[masterId]++;
            yield return ClusterStep.Create(report.Endpoint, "REPLICATE", masterId);
        }
    }
}
