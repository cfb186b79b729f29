using System.Collections.Immutable;
using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Planning;

/// <summary>
/// The nodes that a topology consists of. These are all its nodes, except in a Raft group: spare nodes wait until they are added, and
/// members can be removed. Thread-safe.
/// </summary>
internal sealed class Membership
{
    private readonly IReadOnlyList<string> _nodes;
    private ImmutableSortedSet<string> _members;
    private ImmutableSortedDictionary<string, int> _departures;

    /// <summary>Begins with the known members.</summary>
    /// <param name="nodes">All nodes.</param>
    /// <param name="members">The nodes that the topology consists of at first.</param>
    /// <param name="departures">The number of times that each has left before; nothing for never.</param>
    public Membership(IReadOnlyList<string> nodes, IEnumerable<string> members, IReadOnlyDictionary<string, int> departures)
    {
        _nodes = nodes;
        _members = members.ToImmutableSortedSet(StringComparer.Ordinal);
        _departures = departures.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }

    /// <summary>The members, in an order that changes only with them.</summary>
    public IReadOnlyList<string> Members => _members;

    /// <summary>
    /// The number of times that each node has left. A returning node is a new member, and must not find the former one's data.
    /// </summary>
    public IReadOnlyDictionary<string, int> Departures => _departures;

    /// <summary>Whether there is a node that could be added.</summary>
    public bool HasSpare => _members.Count < _nodes.Count;

    /// <summary>The members at the start of a topology: as its kept data has them, else all but the spare nodes.</summary>
    public static Membership Of(TopologyShape shape, string topology, KeptState? kept)
    {
        var nodes = shape.NodeNames(topology);
        var founders = nodes.Where((_, index) => !shape.IsSpareAt(index)).ToArray();

        // A node that the last run did not have was declared since.
        var members = kept is { Members.Count: > 0 }
            ? nodes.Where(node => kept.Members.Contains(node) || (founders.Contains(node) && !kept.Ports.ContainsKey(node))).ToArray()
            : [];
        return new Membership(nodes, members.Length > 0 ? members : founders, kept?.Departures ?? ImmutableDictionary<string, int>.Empty);
    }

    public bool Includes(string node) => _members.Contains(node);

    /// <summary>Counts a node among the members; false when it was one already.</summary>
    public bool Join(string node) => ImmutableInterlocked.Update(ref _members, members => members.Add(node));

    /// <summary>
    /// Counts the next spare node among the members and returns its name, or null when there is none. None is given twice.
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
        ImmutableInterlocked.Update(ref _departures, departures => departures.SetItem(node, departures.GetValueOrDefault(node) + 1));
        ImmutableInterlocked.Update(ref _members, members => members.Remove(node));
    }
}
