using RedisLib.Administration;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

// Resharding and the node agent use this part too.
internal static partial class ClusterPlan
{
    /// <summary>Returns the slot range for the master at the specified index when all slots are divided evenly.</summary>
    internal static SlotRange GetSlotRange(int master, int masters) =>
        new(master * HashSlot.Count / masters, ((master + 1) * HashSlot.Count / masters) - 1);

    /// <summary>
    /// Returns a message if the nodes disagree about slot ownership, or null if they agree. A node with a stale view would redirect clients
    /// to the wrong master.
    /// </summary>
    public static string? DescribeDisagreement(IReadOnlyList<ClusterNodeReport> reports)
    {
        var owners = reports.Select(report => report.Myself!).Where(node => node.Slots.Count > 0).ToList();
        var outdated = reports.FirstOrDefault(report => owners.Exists(
            owner => report.Nodes.FirstOrDefault(node => node.Id == owner.Id) is not { } seen || !seen.Slots.SequenceEqual(owner.Slots)));
        return outdated is null ? null : $"{outdated.Endpoint} does not have the current slot assignments yet";
    }

    /// <summary>Throws if joining the nodes would merge separate clusters that already own slots.</summary>
    /// <remarks>
    /// Groups whose masters own exactly their planned slots aren't considered separate clusters, because they result from a formation that
    /// is in progress or was interrupted.
    /// </remarks>
    public static void ThrowIfSeparateClusters(TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports)
    {
        var groups = Groups(reports)
            .Select(group => (First: group[0], Owners: OwnersIn(group)))
            .Where(group => group.Owners.Count > 0)
            .ToList();
        var formed = groups.Count(group => !group.Owners.TrueForAll(owner => IsPlanned(specification, reports, owner)));
        var claimed = groups.Sum(group => group.Owners.Sum(owner => owner.Slots.Sum(slots => slots.Count)));
        if (formed > 1 || (groups.Count > 1 && claimed > HashSlot.Count))
        {
            throw new RedisAdministrationException(
                $"{string.Join(" and ", groups.Select(group => group.First.Endpoint))} belong to different clusters "
                + "that already own slots, and merging them would lose data. "
                + "Use nodes from a single cluster, or run FLUSHALL and CLUSTER RESET HARD on the nodes whose data you don't need.");
        }
    }

    private static List<ClusterNode> OwnersIn(List<ClusterNodeReport> group) =>
        [.. group.SelectMany(report => report.Nodes).Where(node => node.Slots.Count > 0).DistinctBy(node => node.Id)];

    private static bool IsPlanned(TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports, ClusterNode owner) =>
        reports.Take(specification.Masters)
            .Select((report, index) =>
                report.Myself!.Id == owner.Id && owner.Slots is [var slots] && slots == GetSlotRange(index, specification.Masters))
            .Any(isPlanned => isPlanned);

    /// <summary>Partitions the nodes into groups that know about each other, directly or indirectly.</summary>
    private static List<List<ClusterNodeReport>> Groups(IReadOnlyList<ClusterNodeReport> reports)
    {
        var groups = new List<List<ClusterNodeReport>>();
        foreach (var report in reports)
        {
            var connected = groups.Where(group => group.Exists(other => HasId(report, other) || HasId(other, report))).ToList();
            groups.RemoveAll(connected.Contains);
            groups.Add([.. connected.SelectMany(group => group), report]);
        }

        return groups;
    }

    private static bool HasId(ClusterNodeReport report, ClusterNodeReport other) =>
        report.Nodes.Any(node => node.Id == other.Myself?.Id && !node.Flags.Contains("handshake"));

    /// <summary>
    /// Returns a CLUSTER MEET step for each pair of nodes that don't know each other yet. Introducing every pair directly is faster than
    /// waiting for gossip.
    /// </summary>
    /// <returns>A step for each pair, or null for a pair whose handshake is already in progress.</returns>
    public static IEnumerable<ClusterStep?> GetMeetSteps(TopologySpecification specification, IReadOnlyList<ClusterNodeReport> reports)
    {
        for (var i = 0; i < reports.Count; i++)
        {
            for (var j = i + 1; j < reports.Count; j++)
            {
                if (Knows(reports[i], reports[j]) && Knows(reports[j], reports[i]))
                {
                    continue;
                }

                var isInProgress = reports[i].Nodes.Any(node => node.Endpoint == reports[j].Endpoint && node.Flags.Contains("handshake"));
                yield return isInProgress ? null : Meet(reports[i].Endpoint, specification.DataNodes[j]);
            }
        }
    }

    private static ClusterStep Meet(RedisEndpoint node, TopologyNode other) => other.BusPort == 0
        ? ClusterStep.Create(node, "MEET", other.Endpoint.Host, $"{other.Endpoint.Port}")
        : ClusterStep.Create(node, "MEET", other.Endpoint.Host, $"{other.Endpoint.Port}", $"{other.BusPort}");

    public static bool Owns(ClusterNode node, int slot) => node.Slots.Any(range => range.First <= slot && slot <= range.Last);

    private static bool Knows(ClusterNodeReport report, ClusterNodeReport other) => ReferenceEquals(report, other)
        || report.Nodes.Any(node => node.Id == other.Myself?.Id && node.Endpoint == other.Endpoint && !node.Flags.Contains("handshake"));
}
