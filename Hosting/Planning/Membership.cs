using System.Collections.Immutable;
using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Tracks which nodes are currently part of a topology. This class is thread-safe.</summary>
/// <remarks>All nodes are included, except in a Raft group, where spare nodes wait to be added and nodes can be removed.</remarks>
internal sealed class Membership
{
    private readonly IReadOnlyList<string> _nodes;
    private ImmutableSortedSet<string> _members;
    private ImmutableSortedDictionary<string, int> _removalCounts;

    /// <summary>Initializes a new instance with the given membership.</summary>
    /// <param name="nodes">The names of all nodes.</param>
    /// <param name="members">The names of the nodes that are initially part of the topology.</param>
    /// <param name="removalCounts">The number of times each node has been removed. Nodes that were never removed are omitted.</param>
    public Membership(IReadOnlyList<string> nodes, IEnumerable<string> members, IReadOnlyDictionary<string, int> removalCounts)
    {
        _nodes = nodes;
        _members = members.ToImmutableSortedSet(StringComparer.Ordinal);
        _removalCounts = removalCounts.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>Gets the sorted names of the nodes that are currently part of the topology.</summary>
    public IReadOnlyList<string> Members => _members;

    /// <summary>
    /// Gets the number of times each node has been removed. A node that rejoins is treated as a new node and must not reuse its old data.
    /// </summary>
    public IReadOnlyDictionary<string, int> RemovalCounts => _removalCounts;

    /// <summary>Gets a value indicating whether a spare node is available to be added.</summary>
    public bool HasSpare => _members.Count < _nodes.Count;

    /// <summary>
    /// Creates the initial membership from the saved state. If there is no saved state, all nodes except the spares are included.
    /// </summary>
    public static Membership Create(TopologyShape shape, string topology, PersistedState? saved)
    {
        var nodes = shape.NodeNames(topology);
        var initialNodes = nodes.Where((_, index) => !shape.IsSpareAt(index)).ToArray();

        // Also include non-spare nodes that were added to the AppHost since the last run.
        var members = saved is { Members.Count: > 0 }
            ? nodes.Where(node => saved.Members.Contains(node) || (initialNodes.Contains(node) && !saved.Ports.ContainsKey(node))).ToArray()
            : [];
        return new Membership(
            nodes, members.Length > 0 ? members : initialNodes, saved?.Departures ?? ImmutableDictionary<string, int>.Empty);
    }

    public bool Includes(string node) => _members.Contains(node);

    /// <summary>Adds a node to the membership. Returns false if it was already included.</summary>
    public bool Join(string node) => ImmutableInterlocked.Update(ref _members, members => members.Add(node));

    /// <summary>
    /// Atomically adds the next spare node to the membership and returns its name, or returns null if there are no spares.
    /// </summary>
    public string? TakeSpare()
    {
        while (_nodes.FirstOrDefault(node => !Includes(node)) is { } spare)
        {
            if (Join(spare))
            {
                return spare;
            }
        }

        return null;
    }

    public void Leave(string node)
    {
        ImmutableInterlocked.Update(
            ref _removalCounts, removalCounts => removalCounts.SetItem(node, removalCounts.GetValueOrDefault(node) + 1));
        ImmutableInterlocked.Update(ref _members, members => members.Remove(node));
    }
}
