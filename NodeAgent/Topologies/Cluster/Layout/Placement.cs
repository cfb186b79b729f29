namespace NodeAgent.Topologies.Cluster.Layout;

/// <summary>Tracks which shard each node belongs to, and rates how well the shards survive the loss of a machine or a zone.</summary>
/// <remarks>A shard is identified by its master. Only the nodes that remain in the topology count as its copies.</remarks>
internal sealed class Placement
{
    private readonly Dictionary<string, LayoutNode?> _parents = [];
    private readonly Dictionary<string, List<LayoutNode>> _copies = [];

    public Placement(IReadOnlyList<LayoutNode> nodes)
    {
        Nodes = nodes;
        foreach (var node in nodes)
        {
            _copies[node.Id] = [];
        }

        foreach (var node in nodes)
        {
            Move(node, node.MasterId is null ? node : nodes.FirstOrDefault(master => master.Id == node.MasterId));
        }
    }

    public IReadOnlyList<LayoutNode> Nodes { get; }

    /// <summary>Gets the masters that should own the slots.</summary>
    public List<LayoutNode> Shards { get; } = [];

    /// <summary>Gets the rating of the whole layout. Lower is better.</summary>
    public int Risk => Shards.Sum(GetRisk);

    /// <summary>Returns a replica's master, a master itself, or null if the master isn't known.</summary>
    public LayoutNode? GetParent(LayoutNode node) => _parents[node.Id];

    public List<LayoutNode> GetCopies(LayoutNode master) => _copies[master.Id];

    public bool IsShard(LayoutNode? master) => Shards.Exists(shard => ReferenceEquals(shard, master));

    /// <summary>Returns the number of shards whose master is in a machine or zone.</summary>
    public int CountMasters(Func<LayoutNode, string?> getPlace, LayoutNode node) =>
        getPlace(node) is { } place ? Shards.Count(shard => getPlace(shard) == place) : 0;

    /// <summary>Rates a shard. One shard on a single machine is worse than any number of shards in a single zone.</summary>
    public int GetRisk(LayoutNode shard) => GetCopies(shard) is [var first, _, ..] copies
        ? (first.Machine is not null && copies.TrueForAll(copy => copy.Machine == first.Machine) ? Nodes.Count : 0)
            + (first.Zone is not null && copies.TrueForAll(copy => copy.Zone == first.Zone) ? 1 : 0)
        : 0;

    public int GetRiskAfterMove(LayoutNode node, LayoutNode shard)
    {
        var home = GetParent(node);
        Move(node, shard);
        var risk = Risk;
        Move(node, home);
        return risk;
    }

    public void Move(LayoutNode node, LayoutNode? master)
    {
        if (_parents.GetValueOrDefault(node.Id) is { } home)
        {
            GetCopies(home).RemoveAll(copy => ReferenceEquals(copy, node));
        }

        _parents[node.Id] = master;
        if (master is not null && node.IsMember)
        {
            GetCopies(master).Add(node);
        }
    }
}
