using System.Collections.Immutable;
using System.Globalization;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Planning;

/// <summary>Tracks which nodes are currently part of a topology, and how it's being resized. This class is thread-safe.</summary>
internal sealed class Membership
{
    /// <summary>The highest node number that is accepted from a state file, so that a damaged file can't create countless nodes.</summary>
    private const int MaxNodeNumber = 1000;

    private readonly IReadOnlyList<string> _nodes;
    private ImmutableSortedSet<string> _members;
    private ImmutableSortedDictionary<string, int> _removalCounts;
    private volatile PendingResize? _resize;

    private Membership(IReadOnlyList<string> nodes, IEnumerable<string> members, IReadOnlyDictionary<string, int> removalCounts)
    {
        _nodes = nodes;
        _members = members.ToImmutableSortedSet(StringComparer.Ordinal);
        _removalCounts = removalCounts.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>Gets the sorted names of the nodes that are currently part of the topology.</summary>
    public IReadOnlyList<string> Members => _members;

    /// <summary>Gets the names of the nodes that can be added, in the order of their numbers.</summary>
    public IReadOnlyList<string> Spares => [.. _nodes.Where(node => !Includes(node))];

    /// <summary>
    /// Gets the number of times each node has been removed. A node that rejoins is treated as a new node and must not reuse its old data.
    /// </summary>
    public IReadOnlyDictionary<string, int> RemovalCounts => _removalCounts;

    /// <summary>Gets or sets the number of masters that the topology had when it was last healthy.</summary>
    public int Masters { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether a migration has moved writes to another resource. No node of a retired topology may become a
    /// master.
    /// </summary>
    public bool IsRetired { get; set; }

    /// <summary>Gets or sets the unfinished resize, or null if there is none.</summary>
    public PendingResize? Resize
    {
        get => _resize;
        set => (ResizeStep, _resize) = ("starting", value);
    }

    /// <summary>Gets or sets a description of what the unfinished resize is doing.</summary>
    public string ResizeStep { get; set; } = string.Empty;

    /// <summary>Gets the <see cref="ResizeStep"/>, or null if the topology isn't being resized.</summary>
    public string? ResizeStatus => Resize is null ? null : ResizeStep;

    /// <summary>Returns the highest number of a data node that was part of the topology in the previous run, or 0.</summary>
    public static int GetHighestNumber(PersistedState saved) => saved.GetMembers().Concat(saved.Resize?.Joining ?? [])
        .Select(node => node.Split($"{saved.Topology}-", 2)[^1])
        .Select(suffix => int.TryParse(suffix, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0)
        .Where(number => number <= MaxNodeNumber)
        .Append(0)
        .Max();

    /// <summary>
    /// Creates the initial membership. A topology with saved state starts as it last ran. If the declared counts have changed since then, a
    /// resize to those counts is pending.
    /// </summary>
    /// <param name="shape">The shape, with enough spares for all nodes of the previous run.</param>
    /// <param name="topology">The name of the topology.</param>
    /// <param name="saved">The state that the previous run saved, or null.</param>
    public static Membership Create(TopologyShape shape, string topology, PersistedState? saved)
    {
        var nodes = shape.NodeNames(topology);
        var (declared, sentinels) = (nodes.Take(shape.Size.DataNodes).ToArray(), nodes.Skip(shape.DataNodes));
        var previous = nodes.Take(shape.DataNodes).Intersect(saved?.GetMembers() ?? [], StringComparer.Ordinal).ToArray();
        if (saved is null || previous.Length == 0)
        {
            return new(nodes, declared.Concat(sentinels), saved?.Departures ?? ImmutableDictionary<string, int>.Empty)
            {
                Masters = shape.Masters,
            };
        }

        // Earlier versions didn't save the counts. Only a Raft group, which has a bus and one master, could differ from them.
        var couldDiffer = shape is { HasBus: true, Masters: 1 };
        var hasChanged = saved.Declared is { } before
            ? before != shape.Size
            : !declared.All(saved.Ports.ContainsKey) || (!couldDiffer && previous.Length > declared.Length);
        var masters = saved.Masters ?? Math.Min(shape.Masters, previous.Length);
        return new(nodes, previous.Concat(sentinels), saved.Departures)
        {
            Masters = masters,
            Resize = hasChanged
                ? new([.. declared.Except(previous)], [.. previous.Except(declared)], shape.Masters > 1 ? shape.Masters : null)
                : saved.Resize,
        };
    }

    public bool Includes(string node) => _members.Contains(node);

    /// <summary>Adds a node to the membership. Returns false if it was already included.</summary>
    public bool Join(string node) => ImmutableInterlocked.Update(ref _members, members => members.Add(node));

    public void Leave(string node)
    {
        ImmutableInterlocked.Update(
            ref _removalCounts, removalCounts => removalCounts.SetItem(node, removalCounts.GetValueOrDefault(node) + 1));
        ImmutableInterlocked.Update(ref _members, members => members.Remove(node));
    }
}
