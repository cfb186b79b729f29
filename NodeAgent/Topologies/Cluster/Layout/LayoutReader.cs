using NodeAgent.Core.Messages;
using NodeAgent.Topologies.Cluster.Observation;

namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Turns a survey into the input of <see cref="LayoutPlan"/>.</summary>
internal static class LayoutReader
{
    /// <summary>Describes all nodes. A node knows its own role and slots best, so views count only for nodes that don't respond.</summary>
    public static List<LayoutNode> Read(ClusterSurvey survey)
    {
        List<LayoutNode> nodes =
        [
            .. survey.Servers.Select(server => Describe(server, survey.MemberNames.Contains(server.Name))),
            .. ReadAbsent(survey).Where(node => !IsReplaced(survey, node)),
        ];
        nodes.AddRange([.. survey.Missing.Where(name => !nodes.Exists(node => node.Name == name))
            .Select(name => new LayoutNode(name, name, NodeState.Down, IsMember: true, MasterId: null, Slots: 0))]);
        return nodes;
    }

    /// <summary>Returns the old IDs of nodes that lost their data and rejoined. Only a node itself can confirm its new ID.</summary>
    /// <remarks>
    /// <c>CLUSTER FORGET</c> also closes the slots that are moving from or to an ID. A replica might have keys of those slots, so in a
    /// cluster with replicas, the ID is kept until the move has been finished. So is the ID of a replica whose master might still return.
    /// </remarks>
    public static List<string> FindIdsToForget(ClusterSurvey survey)
    {
        var old = ReadAbsent(survey).Where(node => IsReplaced(survey, node)).ToList();
        var hasReplicas = survey.Entries.Any(entry => entry.MasterId is not null);
        var moving = survey.Servers.SelectMany(server => server.Myself.OpenSlots).Where(_ => hasReplicas)
            .SelectMany(slot => new[] { slot.SourceId, slot.TargetId }).ToHashSet<string?>();
        bool IsNeeded(LayoutNode node) =>
            moving.Contains(node.Id) || (moving.Contains(node.MasterId) && !old.Exists(master => master.Id == node.MasterId));

        // A master that doesn't respond may have open slots too.
        return hasReplicas && !survey.IsCovered ? [] : [.. old.Where(node => !IsNeeded(node)).Select(node => node.Id)];
    }

    private static bool IsReplaced(ClusterSurvey survey, LayoutNode absent) => absent.Slots == 0 && survey.Find(absent.Name) is not null;

    private static IEnumerable<LayoutNode> ReadAbsent(ClusterSurvey survey) =>
        from entries in survey.Absent
        let name = ClusterSurvey.GetName(entries)
        let unclaimed = entries.SelectMany(entry => entry.Slots).Except(survey.Servers.Select(server => server.Myself))
        let slots = unclaimed.Sum(range => range.Count)
        let masterId = slots > 0 ? null : entries.Select(entry => entry.MasterId).FirstOrDefault(id => id is not null)
        select new LayoutNode(entries.Key, name, NodeState.Down, survey.MemberNames.Contains(name), masterId, slots);

    private static LayoutNode Describe(ClusterServer server, bool isMember)
    {
        var isUp = server.Report.Role!.IsLinkUp && server.Agent switch
        {
            null => true,
            { IsStopping: true } => false,
            { Copy: var copy } => server.Myself.MasterId is null
                ? copy?.State == CopyState.Primary
                : copy is { State: CopyState.Standby, IsLinked: true, IsSaved: true },
        };
        var state = isUp ? NodeState.Up : NodeState.Syncing;
        return new(server.Myself.Id, server.Name, state, isMember, server.Myself.MasterId, server.Report.SlotCount)
        {
            Machine = server.Agent?.Machine,
            Zone = server.Agent?.Zone,
        };
    }
}
