namespace NodeAgent.Core.Messages;

/// <summary>Holds what a node has promised about a shard. Nodes save it before they acknowledge it.</summary>
/// <param name="Epoch">The epoch of the newest claim, or 0 if the node knows none.</param>
/// <param name="Primary">The node that made that claim. It's treated as the primary, whether or not its promotion succeeded.</param>
/// <param name="Floors">For each node that has missed writes, the position that its copy must reach before it can be promoted.</param>
internal sealed record Ballot(long Epoch, string? Primary, IReadOnlyDictionary<string, Position> Floors)
{
    /// <summary>The key of the floor that applies to every node, including those that the primary doesn't know to have a copy.</summary>
    public const string AnyNode = "*";

    public static Ballot Empty { get; } = new(0, null, new Dictionary<string, Position>());

    /// <summary>Returns whether this ballot has the claim of another one, or a newer claim, and all of its floors.</summary>
    public bool Includes(Ballot other) => Epoch >= other.Epoch && other.Floors.All(floor => GetFloor(floor.Key) >= floor.Value);

    public Position GetFloor(string node) =>
        Floors.GetValueOrDefault(AnyNode) is var common && Floors.GetValueOrDefault(node) is var own && own > common ? own : common;

    /// <summary>Returns a ballot with the newer claim and the higher floors. It's this instance if nothing changes.</summary>
    public Ballot Merge(Ballot other) =>
        (other.Epoch > Epoch ? other with { Floors = Floors } : this).Raise(other.Floors);

    /// <summary>Returns a ballot with at least these floors. It's this instance if nothing changes.</summary>
    public Ballot Raise(IEnumerable<KeyValuePair<string, Position>> floors)
    {
        Dictionary<string, Position>? raised = null;
        foreach (var (node, floor) in floors.Where(floor => floor.Value > GetFloor(floor.Key)))
        {
            raised ??= new(Floors);
            raised[node] = floor > raised.GetValueOrDefault(node) ? floor : raised[node];
        }

        return raised is null ? this : this with { Floors = raised };
    }
}

/// <summary>Holds a node's view of a shard.</summary>
/// <param name="Ballot">The node's ballot before it handled the request.</param>
internal sealed record Vote(Ballot Ballot)
{
    /// <summary>Gets a value indicating whether the node accepted the request's ballot.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>Gets a value indicating whether the node failed to save its ballot, and would forget it in a restart.</summary>
    public bool IsUnsaved { get; init; }

    /// <summary>Gets a value indicating whether the node has received a heartbeat from the ballot's primary since it started.</summary>
    public bool IsWitness { get; init; }

    public PrimaryView Primary { get; init; }

    /// <summary>Gets a value indicating whether the primary's connection was closed, however long ago its last heartbeat was.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Gets the ID and the slots of the sender's master, as this cluster node sees them, or null.</summary>
    public string? Master { get; init; }

    /// <summary>Gets the configuration epoch of <see cref="Master"/>.</summary>
    public long MasterEpoch { get; init; }

    /// <summary>Gets the host of the replica that a sentinel has selected in a requested failover, or null.</summary>
    public string? Selected { get; init; }

    /// <summary>Gets a value indicating whether a sentinel directs clients to the sender of the heartbeat.</summary>
    public bool IsAnnounced { get; init; }
}

/// <summary>Specifies what a node has observed of a shard's primary.</summary>
internal enum PrimaryView
{
    /// <summary>The node has no evidence that the primary has failed.</summary>
    Present,

    /// <summary>The primary's connection was closed, and it hasn't sent a heartbeat since.</summary>
    Exited,

    /// <summary>The primary has been silent for the detection time.</summary>
    Silent,
}
