namespace NodeAgent.Core.Messages;

/// <summary>Specifies what a Redis data node is doing.</summary>
internal enum CopyState
{
    /// <summary>The server is starting or loading its data, and accepts no writes.</summary>
    Loading,

    /// <summary>The server isn't the primary. It may be replicating from one.</summary>
    Standby,

    /// <summary>The node is collecting votes or promoting its server.</summary>
    Candidate,
    Primary,

    /// <summary>The server was the primary, or is about to be, and doesn't respond. It may still accept writes.</summary>
    Unresponsive,

    /// <summary>The server has exited or can't write to its disk, so it can't be promoted.</summary>
    Unfit,
}

/// <summary>Specifies whether a copy still has everything that it had before its server restarted.</summary>
internal enum Integrity
{
    /// <summary>The copy may have lost writes, or has changed since then.</summary>
    Partial,

    /// <summary>Its server crashed, but its machine didn't. It lacks only the writes that a slow disk had delayed.</summary>
    Probable,
    Whole,
}

/// <summary>Describes a node's copy of a shard's data.</summary>
/// <param name="State">What the node is doing.</param>
/// <param name="Shard">The ID of the shard that the data belongs to, or null if it isn't known.</param>
/// <param name="Position">A lower bound of the copy's position.</param>
/// <param name="Source">The primary of the position's epoch, or null if it isn't known.</param>
internal sealed record CopyStatus(CopyState State, string? Shard, Position Position, string? Source)
{
    public Integrity Integrity { get; init; }

    /// <summary>Gets a value indicating whether the position is from the running server or from a clean shutdown.</summary>
    public bool IsExact { get; init; }

    /// <summary>Gets a value indicating whether the server started with an empty dataset and hasn't synchronized yet.</summary>
    public bool LoadedNoKeys { get; init; }

    /// <summary>Gets the server's ID in a cluster, or null. A node that has lost its volume has the same name, but a new ID.</summary>
    public string? ServerId { get; init; }

    /// <summary>Gets the epoch in which the node last knew <see cref="Source"/> as the primary. It can exceed the position's.</summary>
    public long SourceEpoch { get; init; }

    /// <summary>Gets a value indicating whether the position's epoch is only the time of a file from version 0.6 or earlier.</summary>
    public bool IsUndated { get; init; }

    /// <summary>
    /// Gets a value indicating whether the running server has received the writes that its primary reported, without a delay.
    /// </summary>
    public bool IsCaughtUp { get; init; }

    /// <summary>Gets a value indicating whether the node received its primary's heartbeats until that primary exited.</summary>
    public bool SawExit { get; init; }

    /// <summary>Gets a value indicating whether the replica had received every reported write when its primary exited.</summary>
    public bool HasFinalWrites { get; init; }

    /// <summary>Gets the size of a former primary's AOF when its server exited, in bytes. The value is 0 for other nodes.</summary>
    public long FinalAofSize { get; init; }

    /// <summary>Gets an estimate of how many bytes of the primary's AOF this replica has received, or 0 if it's unknown.</summary>
    /// <remarks>The estimate can be too high, because pings and published messages are replicated but not logged in the AOF.</remarks>
    public long ReceivedAofSize { get; init; }

    /// <summary>Gets a value indicating whether the server is connected to its primary.</summary>
    public bool IsLinked { get; init; }

    /// <summary>Gets a value indicating whether the files have the data. They don't for a while after a full synchronization.</summary>
    public bool IsSaved { get; init; }

    /// <summary>Gets a value indicating whether the node may have writes of its own, which only an operator can discard.</summary>
    public bool HasDiverged { get; init; }

    /// <summary>Gets a value indicating whether the node stopped while its primary was accepting writes.</summary>
    public bool LeftEarly { get; init; }

    /// <summary>Gets the number of data nodes that the topology had when this node last knew its primary.</summary>
    public int ServerCount { get; init; }

    /// <summary>Gets a value indicating whether the node is outside the topology's size.</summary>
    public bool IsSurplus { get; init; }

    /// <summary>Gets the server's <c>replica-priority</c>. A lower number is preferred, but a replica with 0 is never promoted.</summary>
    /// <remarks>The value is also 0 if the server isn't able to take over.</remarks>
    public int Priority { get; init; }

    /// <summary>Gets the replica that this former primary is handing its role to, or null.</summary>
    public string? Successor { get; init; }

    /// <summary>Gets a value indicating whether the node is a confirmed primary that can write to its disk.</summary>
    /// <remarks>Such a primary still isn't ready if it has fewer replicas than <c>min-replicas-to-write</c> requires.</remarks>
    public bool IsOpen { get; init; }

    /// <summary>Gets the term of a primary.</summary>
    public Term? Term { get; init; }

    /// <summary>Gets the wait that only a returning node or an operator can end, or null.</summary>
    public DataWait? Wait { get; init; }
}

/// <summary>Describes a wait for nodes that may have writes that no reachable node has.</summary>
/// <param name="Nodes">The nodes to wait for.</param>
/// <param name="Best">The node that an operator should promote instead, or null if none can be promoted.</param>
internal sealed record DataWait(IReadOnlyList<string> Nodes, string? Best);

/// <summary>Describes the time for which one node is a shard's primary without interruption.</summary>
/// <param name="Id">A random ID. It stays the same if the primary renews its claim with a higher epoch.</param>
/// <param name="Shard">The ID of the shard.</param>
/// <param name="Primary">The name of the primary.</param>
/// <param name="Address">The address of the primary's server.</param>
/// <param name="Start">The epoch, and the offset that a replica must reach to have everything from earlier epochs.</param>
/// <param name="Key">A random value from which nodes derive the password for replicating from this primary.</param>
internal sealed record Term(string Id, string Shard, string Primary, NodeAddress Address, Position Start, string Key)
{
    /// <inheritdoc cref="CopyStatus.ServerId"/>
    public string? ServerId { get; init; }

    /// <summary>Gets the position just after the primary's latest write.</summary>
    public Position LastWrite { get; init; }

    /// <summary>Gets the replication offset that the primary's server last reported to its agent.</summary>
    public long Offset { get; init; }

    /// <summary>Gets the AOF size in bytes that the server reported together with <see cref="Offset"/>, or 0 if it's unknown.</summary>
    public long AofSize { get; init; }

    /// <summary>
    /// Gets a value indicating whether the primary has paused writes to exit, so that <see cref="LastWrite"/> won't change.
    /// </summary>
    public bool IsPaused { get; init; }

    /// <summary>Gets a value indicating whether a sentinel is about to announce this primary, so that agents shouldn't yet.</summary>
    public bool AwaitsSentinel { get; init; }

    /// <summary>Gets a value indicating whether a migration has made the primary read-only.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Gets a value indicating whether a migration has moved the topology's data to another server.</summary>
    /// <remarks>A retired topology stays read-only after a restart.</remarks>
    public bool IsRetired { get; init; }

    /// <summary>Gets the addresses of the replicas that are connected.</summary>
    public IReadOnlyList<NodeAddress> Replicas { get; init; } = [];
}
