using NodeAgent.Topologies.Cluster.Observation;
using RedisLib.Administration;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Repair;

/// <summary>Decides whether a node that has lost its volume gets its slots back, without their keys.</summary>
/// <param name="Ranges">The slots that the node's old IDs still own.</param>
/// <param name="HasReplica">Whether a replica may still take them over with their keys.</param>
/// <param name="CanReclaim">Whether the node can claim them now.</param>
internal sealed record LostSlots(IReadOnlyList<SlotRange> Ranges, bool HasReplica, bool CanReclaim)
{
    /// <summary>Combines the views of all nodes, because a node may not have learned the name or the slots of an old ID.</summary>
    /// <param name="survey">The reports.</param>
    /// <param name="name">The name of the node, which has responded.</param>
    /// <param name="acceptsLoss">Whether to give up the data of the nodes that didn't respond.</param>
    public static LostSlots Find(ClusterSurvey survey, string name, bool acceptsLoss)
    {
        var absent = survey.Absent.ToDictionary(entries => entries.Key, ClusterSurvey.GetName);
        bool IsOld(string? id) => id is not null && absent.GetValueOrDefault(id) == name;
        var entries = survey.Servers.SelectMany(server => server.Report.Nodes).ToList();
        var owners = entries.FindAll(entry => IsOld(entry.Id) && entry.Slots.Count > 0);

        // A copy is gone if its node has responded with another ID.
        bool MayHaveData(ClusterNode entry) =>
            absent.GetValueOrDefault(entry.Id) is not { } holder || (survey.Find(holder) is null && !acceptsLoss);
        bool HasReplica(ClusterNode owner) => entries.Exists(entry => entry.MasterId == owner.Id && MayHaveData(entry));
        var hasReplica = owners.Exists(HasReplica);

        // A node that was down during a failover can still list an earlier owner, whose data is gone as well.
        bool IsSuperseded(ClusterNode entry) =>
            owners.Exists(owner => owner.ConfigEpoch > entry.ConfigEpoch) && !MayHaveData(entry) && !HasReplica(entry);
        var ranges = owners.SelectMany(owner => owner.Slots).Except(entries.Where(entry => !IsOld(entry.Id) && !IsSuperseded(entry)));

        // An unreachable node may have received some of the slots, and would delete their keys if this node reclaimed them.
        var isGone = owners.TrueForAll(owner => acceptsLoss ? owner.IsSuspected : owner.HasFailed);
        return new(ranges, hasReplica, isGone && !hasReplica && (acceptsLoss || survey.Missing.Count == 0));
    }
}
