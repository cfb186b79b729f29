using RedisLib.Administration;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Evaluates the health of a Redis Cluster from the reports of its nodes.</summary>
internal static class ClusterHealthEvaluator
{
    public static TopologyDescription Describe(IReadOnlyList<ClusterNodeReport> reports)
    {
        var owners = reports
            .Select(report => report.Myself is { } node ? (report.Endpoint, Node: node) : default)
            .Where(owner => owner.Node is not null && owner.Node.Flags.Contains("master") && owner.Node.Slots.Count > 0)
            .OrderBy(owner => owner.Node.Slots[0].First)
            .ToList();
        var nodes = reports.Select(report => Describe(report, owners)).ToList();
        var problems = nodes.Where(node => node.Problem is not null).Select(node => node.Problem!).ToList();
        var covered = owners.Sum(owner => owner.Node.Slots.Sum(slots => slots.Count));
        if (covered < HashSlot.Count)
        {
            problems.Insert(0, $"{HashSlot.Count - covered} of {HashSlot.Count} slots are not served by any reachable node");
        }

        var replicas = nodes.Where(node => node.Role == NodeRole.Replica).ToList();

        // If every node is a master, the cluster was created without replicas, so don't report missing replicas.
        problems.AddRange((owners.Count == reports.Count ? [] : owners)
            .Where(owner => !replicas.Exists(replica => replica.MasterEndpoint == owner.Endpoint && replica.Problem is null))
            .Select(owner => $"{owner.Endpoint}: no replica is ready for failover"));
        problems.AddRange(DescribeOpenSlots(reports));
        var isServing = covered >= HashSlot.Count && owners.TrueForAll(owner => IsStateOk(reports, owner.Endpoint));
        var health = !isServing ? TopologyHealth.Unhealthy : problems.Count > 0 ? TopologyHealth.Degraded : TopologyHealth.Healthy;
        return new TopologyDescription(
            RedisMode.Cluster,
            health,
            problems,
            [.. owners.Select(owner => owner.Endpoint)],
            [.. replicas.Select(replica => replica.Endpoint)],
            nodes)
        {
            OpenSlots =
            [
                .. SlotRange.FromSlots(
                    reports.SelectMany(report => report.Myself?.OpenSlots ?? []).Select(open => open.Slot).Distinct().Order()),
            ],
        };
    }

    /// <summary>
    /// Returns a warning for each slot migration in progress. While a slot is migrating, its keys are split between two nodes and multi-key
    /// commands may be rejected.
    /// </summary>
    private static IEnumerable<string> DescribeOpenSlots(IReadOnlyList<ClusterNodeReport> reports) => reports
        .SelectMany(report => report.Myself?.OpenSlots ?? [])
        .Distinct()
        .GroupBy(slot => (slot.SourceId, slot.TargetId), slot => slot.Slot)
        .Select(slots =>
            $"{GetName(slots.Key.SourceId, reports)}: is migrating slots to {GetName(slots.Key.TargetId, reports)} "
            + $"({string.Join(", ", SlotRange.FromSlots(slots.Order()))}). "
            + "If the migration has stalled, finish it with redis-cli --cluster fix");

    private static string GetName(string id, IReadOnlyList<ClusterNodeReport> reports) =>
        (reports.FirstOrDefault(report => report.Myself?.Id == id)?.Endpoint
            ?? reports.SelectMany(report => report.Nodes).FirstOrDefault(node => node.Id == id)?.Endpoint)
            ?.ToString() ?? $"the node {id}";

    private static bool IsStateOk(IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint endpoint) =>
        reports.Any(report => report.Endpoint == endpoint && report.IsStateOk);

    private static NodeDescription Describe(ClusterNodeReport report, List<(RedisEndpoint Endpoint, ClusterNode Node)> owners)
    {
        if (report.Error is not null || report.Myself is not { } myself)
        {
            return new NodeDescription(
                report.Endpoint, NodeRole.Unknown, null, [], report.Error ?? $"{report.Endpoint}: is not responding");
        }

        if (myself.MasterId is null)
        {
            var problem = report.IsStateOk ? null : $"{report.Endpoint}: reports that the cluster is down (cluster_state:fail)";
            return new NodeDescription(report.Endpoint, NodeRole.Master, null, myself.Slots, problem);
        }

        var owner = owners.Find(owner => owner.Node.Id == myself.MasterId);
        var master = owner.Node is not null ? owner.Endpoint : report.Nodes.FirstOrDefault(node => node.Id == myself.MasterId)?.Endpoint;
        var isLinkUp = report.Role is { Role: NodeRole.Replica, IsLinkUp: true };
        return new NodeDescription(
            report.Endpoint,
            NodeRole.Replica,
            master,
            owner.Node?.Slots ?? [],
            !isLinkUp ? $"{report.Endpoint}: its link to the primary {master} is down"
            : !report.IsStateOk ? $"{report.Endpoint}: reports that the cluster is down (cluster_state:fail)"
            : null);
    }
}
