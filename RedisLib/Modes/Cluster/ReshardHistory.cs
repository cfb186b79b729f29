using System.Globalization;

namespace RedisLib.Modes.Cluster;

/// <summary>Records where slots came from, and the events that may lose data during a resize. This class performs no I/O.</summary>
internal sealed class ReshardHistory
{
    /// <summary>The ID of the master that each slot returns to in a rollback.</summary>
    private readonly Dictionary<int, string> _origins = [];

    /// <summary>The ID of the master that each node last replicated, or null if the node was a master.</summary>
    private readonly Dictionary<RedisEndpoint, string?> _masters = [];
    private readonly Dictionary<RedisEndpoint, NodeUsage> _usages = [];
    private readonly HashSet<int> _returning = [];

    /// <summary>Gets the events that may have lost data, and the settings that weren't restored.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    public bool HasStartedMoving => _origins.Count > 0;

    /// <summary>Gets whether a target holds slots above its memory limit, which have to move back before anything else happens.</summary>
    public bool HasSlotsToReturn => _returning.Count > 0;

    /// <summary>Gets or sets the replica that the resize itself is promoting.</summary>
    public RedisEndpoint? PlannedMaster { get; set; }

    /// <summary>Gets the pairs of masters between which slots were to move.</summary>
    public HashSet<(RedisEndpoint Source, RedisEndpoint Target)> Pairs { get; } = [];

    public void Warn(string warning) => Warnings = [.. Warnings, warning];

    public void AddMoves(IEnumerable<SlotMove> moves)
    {
        foreach (var move in moves)
        {
            Pairs.Add((move.Source.Endpoint, move.Target.Endpoint));
            foreach (var slot in move.Slots)
            {
                _origins.TryAdd(slot, move.Source.Myself!.Id);
            }
        }
    }

    public void AddSlotToReturn(int slot, ClusterNodeReport source)
    {
        // A slot that is already returning can be open in the opposite direction, if its move back was interrupted.
        if (_returning.Add(slot))
        {
            _origins[slot] = source.Myself!.Id;
        }
    }

    public void ClearSlotsToReturn() => _returning.Clear();

    /// <summary>Returns the moves that take slots back to their origins, as far as those are still masters.</summary>
    /// <param name="up">The nodes that are up.</param>
    /// <param name="includesAll">Whether to include all slots, instead of only those that have to return.</param>
    public List<SlotMove> GetMovesBack(IReadOnlyList<ClusterNodeReport> up, bool includesAll)
    {
        var masters = up.Where(node => node.Myself!.MasterId is null).ToDictionary(node => node.Myself!.Id, StringComparer.Ordinal);
        return
        [
            .. masters.Values.SelectMany(owner => GetDisplaced(owner).Where(slot => includesAll || _returning.Contains(slot))
                .GroupBy(slot => _origins[slot], StringComparer.Ordinal)
                .Where(slots => masters.ContainsKey(slots.Key))
                .Select(slots => new SlotMove(owner, masters[slots.Key], [.. slots]) { IsTight = true })),
        ];
    }

    /// <summary>Returns the number of slots that aren't where they were before the resize.</summary>
    public int CountDisplaced(IReadOnlyList<ClusterNodeReport> up) => up.Sum(node => GetDisplaced(node).Count());

    /// <summary>Returns the masters that have received slots.</summary>
    public IEnumerable<ClusterNodeReport> GetReceivers(IReadOnlyList<ClusterNodeReport> up) => up.Where(node => GetDisplaced(node).Any());

    /// <summary>Detects failovers: a node that was a replica at the previous call now owns slots.</summary>
    public void Observe(IReadOnlyList<ClusterNodeReport> up)
    {
        foreach (var node in up)
        {
            if (node is { SlotCount: > 0, Myself.MasterId: null } && _masters.GetValueOrDefault(node.Endpoint) is { } oldId)
            {
                foreach (var slot in _origins.Where(origin => origin.Value == oldId).Select(origin => origin.Key).ToList())
                {
                    _origins[slot] = node.Myself.Id;
                }

                if (node.Endpoint != PlannedMaster)
                {
                    var old = node.Nodes.FirstOrDefault(one => one.Id == oldId)?.Endpoint?.ToString() ?? "A primary";
                    Warn($"{old} failed over to {node.Endpoint} during the resize. Recent writes and recently moved keys may be lost.");
                }
            }

            _masters[node.Endpoint] = node.Myself!.MasterId;
        }
    }

    /// <summary>Detects the restarts and evictions since the previous call.</summary>
    public void Observe(IEnumerable<NodeUsage> nodes)
    {
        foreach (var node in nodes)
        {
            var previous = _usages.GetValueOrDefault(node.Endpoint, node);
            if (node.IsMaster && node.RunId != previous.RunId)
            {
                Warn($"{node.Endpoint} restarted during the resize. Any keys that it hadn't saved are lost.");
            }

            if (node.EvictedKeys - previous.EvictedKeys is > 0 and var count)
            {
                var keys = count == 1 ? "key" : "keys";
                Warn(string.Create(CultureInfo.InvariantCulture, $"{node.Endpoint} evicted {count:N0} {keys} during the resize."));
            }

            _usages[node.Endpoint] = node;
        }
    }

    private IEnumerable<int> GetDisplaced(ClusterNodeReport owner) =>
        owner.Slots.Where(slot => _origins.TryGetValue(slot, out var origin) && origin != owner.Myself!.Id);
}
