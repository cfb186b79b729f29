using System.Collections.Immutable;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>An immutable record of the last known master of a topology and the replication state of the other nodes.</summary>
internal sealed record ReplicationState
{
    /// <summary>
    /// The time a node can be disconnected from a running master and still be considered up to date. It is longer than the delay between
    /// nodes that are stopped together, but short enough that few writes are missed.
    /// </summary>
    public static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(5);

    /// <summary>Gets the name of the node that was most recently the only master, or null if no master has been observed.</summary>
    public string? Master { get; init; }

    /// <summary>
    /// Gets the nodes that have replicated the master's data or are being added to do so, and haven't accepted writes of their own since.
    /// Their data may be stale, but it hasn't diverged.
    /// </summary>
    public ImmutableHashSet<string> InSync { get; init; } = [];

    /// <summary>
    /// Gets the in-sync nodes that are missing at most the latest writes. Their data takes precedence over that of nodes that fell behind.
    /// </summary>
    public ImmutableHashSet<string> Current { get; init; } = [];

    /// <summary>
    /// Gets the nodes that were acting as a second master when they last responded. They may have writes that no other node has.
    /// </summary>
    public ImmutableHashSet<string> Diverged { get; init; } = [];

    /// <summary>Gets the time at which each lagging node was first seen not replicating from the running master.</summary>
    private ImmutableDictionary<string, TimeSpan> Behind { get; init; } = ImmutableDictionary<string, TimeSpan>.Empty;

    /// <summary>Returns the updated state after an observation of the topology.</summary>
    /// <param name="observed">The observed topology. The replication state is updated only if there is exactly one master.</param>
    /// <param name="names">The node names, keyed by endpoint.</param>
    /// <param name="now">The current time on a monotonic clock.</param>
    public ReplicationState Update(TopologyDescription observed, IReadOnlyDictionary<RedisEndpoint, string> names, TimeSpan now)
    {
        if (observed.Masters is not [var only] || !names.TryGetValue(only, out var master))
        {
            return this with { Behind = Behind.Clear() };
        }

        var nodes = observed.Nodes.Where(node => names.ContainsKey(node.Endpoint))
            .ToLookup(node => GetSyncStatus(node, only), node => names[node.Endpoint]);
        var behind = nodes[SyncStatus.Behind].ToImmutableDictionary(name => name, name => Behind.GetValueOrDefault(name, now));
        var stillCurrent = behind.Where(node => now - node.Value < MaxLag).Select(node => node.Key);
        return new ReplicationState
        {
            Master = master,
            InSync = InSync.Union(nodes[SyncStatus.InSync]).Except(nodes[SyncStatus.Diverged]),
            Current = Current.Intersect(stillCurrent).Union(nodes[SyncStatus.InSync]),
            Diverged = Diverged.Union(nodes[SyncStatus.Diverged]).Except(nodes[SyncStatus.InSync]),
            Behind = behind,
        };
    }

    private static SyncStatus GetSyncStatus(NodeDescription node, RedisEndpoint master) =>
        node.Endpoint == master || (node is { Role: NodeRole.Replica, Problem: null } && node.MasterEndpoint == master) ? SyncStatus.InSync
        : node.Role == NodeRole.Master ? SyncStatus.Diverged
        : SyncStatus.Behind;

    private enum SyncStatus
    {
        InSync,
        Behind,

        /// <summary>The node is acting as a second master and may accept writes that the real master never receives.</summary>
        Diverged,
    }
}
