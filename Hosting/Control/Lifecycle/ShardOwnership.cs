using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Decides whether a restarted cluster primary still owns its slots.</summary>
internal static class ShardOwnership
{
    /// <summary>Determines whether the other primaries confirm that a node still owns its slots.</summary>
    /// <remarks>
    /// A majority of the primaries must report the node as healthy, and no other node can claim its slots with a higher epoch.
    /// </remarks>
    /// <param name="owner">The node's own entry in <c>CLUSTER NODES</c>.</param>
    /// <param name="shards">The number of shards that the node knows.</param>
    /// <param name="views">For each primary that responded, the entries of its <c>CLUSTER NODES</c> reply that have slots.</param>
    public static bool IsConfirmed(ClusterNode owner, int shards, IReadOnlyList<List<ClusterNode>> views)
    {
        var entries = views.SelectMany(view => view).ToList();
        var responded = entries.Where(IsMyself).Select(node => node.Id).ToHashSet(StringComparer.Ordinal);

        // On Redis 7.0, a node that missed a resize can keep an outdated slot map. Use each node's own list of its slots, and fall back
        // to its peers' reports only for a node that didn't respond.
        var claims = entries.Where(node => IsMyself(node) || !responded.Contains(node.Id));
        return views.Count(view => view.Exists(IsMyself) && view.Exists(IsHealthyOwner)) > shards / 2 && !claims.Any(IsSuccessor);

        bool IsHealthyOwner(ClusterNode node) =>
            node.Id == owner.Id && node.IsLinkConnected && !node.Flags.Contains("fail") && !node.Flags.Contains("fail?");

        // A forced promotion has no election, so most primaries may not know yet that the node has been replaced.
        bool IsSuccessor(ClusterNode node) => node.Id != owner.Id && node.ConfigEpoch > owner.ConfigEpoch
            && node.Slots.Any(claimed => owner.Slots.Any(owned => claimed.First <= owned.Last && claimed.Last >= owned.First));
    }

    public static bool IsMyself(ClusterNode node) => node.Flags.Contains("myself");
}
