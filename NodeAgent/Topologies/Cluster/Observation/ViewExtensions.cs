using NodeAgent.Core;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Observation;

/// <summary>Interprets the entries of <c>CLUSTER NODES</c>.</summary>
internal static class ViewExtensions
{
    extension(ClusterNode entry)
    {
        public bool IsMyself => entry.Flags.Contains("myself");

        public bool IsHandshake => entry.Flags.Contains("handshake");

        /// <summary>Gets whether a majority of the masters can't reach the node, or another node has answered at its address.</summary>
        public bool HasFailed => entry.Flags.Contains("fail") || entry.Flags.Contains("noaddr");

        public bool IsSuspected => entry.HasFailed || entry.Flags.Contains("fail?");

        public bool IsHealthy => entry is { IsLinkConnected: true, IsSuspected: false, IsHandshake: false };

        public bool IsEmptyMaster => entry is { MasterId: null, Slots.Count: 0 };
    }

    /// <summary>Parses a server's view, and replaces each announced host name with the name of its node.</summary>
    public static IReadOnlyList<ClusterNode> ParseView(this INodeHost host, string reply, RedisEndpoint server) =>
    [
        .. ClusterNodesReply.Parse(reply, server)
            .Select(entry => entry.HostName is { } name ? entry with { HostName = host.RemoveHostSuffix(name) } : entry),
    ];

    public static int CountSlots(this IEnumerable<ClusterNode> entries) => entries.Sum(entry => entry.Slots.Sum(range => range.Count));

    /// <summary>Returns the parts of slot ranges that none of the nodes owns.</summary>
    /// <remarks>Claim only such slots. If a node claims a slot that has an owner, the owner can delete the keys in that slot.</remarks>
    public static IReadOnlyList<SlotRange> Except(this IEnumerable<SlotRange> ranges, IEnumerable<ClusterNode> owners)
    {
        var isFree = new bool[HashSlot.Count];
        foreach (var range in ranges)
        {
            isFree.AsSpan(range.First, range.Count).Fill(true);
        }

        foreach (var range in owners.SelectMany(owner => owner.Slots))
        {
            isFree.AsSpan(range.First, range.Count).Clear();
        }

        return isFree.Contains(true) ? SlotRange.FromSlots(Enumerable.Range(0, HashSlot.Count).Where(slot => isFree[slot])) : [];
    }
}
