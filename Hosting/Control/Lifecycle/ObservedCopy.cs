using RedisLib;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Records what is known about the copy of the data that one run of a server has.</summary>
internal sealed record ObservedCopy
{
    /// <summary>The <see cref="LastCurrentPoll"/> value of a reassigned replica, which makes it the last choice for promotion.</summary>
    private const long NeverCurrent = -1;

    public string? RunId { get; private init; }

    /// <summary>Gets the primary that the node replicates, or null if the node is a primary or hasn't been observed.</summary>
    public RedisEndpoint? Primary { get; private init; }

    public bool IsPrimary { get; private init; }

    public bool IsLinkUp { get; private init; }

    /// <summary>Gets a value indicating whether the node has synchronized since it started, and isn't replacing its data.</summary>
    public bool HasSynchronized { get; private init; }

    /// <summary>Gets a value indicating whether the node has moved to another shard, and still has the old shard's data.</summary>
    public bool IsReassigned { get; private init; }

    /// <summary>Gets a value indicating whether the append-only file has been rewritten since the last full synchronization.</summary>
    public bool IsSaved { get; private init; }

    /// <summary>Gets a value indicating whether the node is a synchronized replica that would restart from an older file.</summary>
    public bool IsSaving => !IsPrimary && HasSynchronized && !IsSaved;

    public bool HasAppendOnlyFile { get; private init; }

    public long Offset { get; private init; }

    /// <summary>Gets the number of the last poll in which the node was up to date. It's kept when the node restarts.</summary>
    public long LastCurrentPoll { get; private init; }

    /// <summary>Gets a value indicating whether the node's primary stopped without a successor, and so may have more writes.</summary>
    public bool MayBeBehind { get; init; }

    /// <summary>Gets a value indicating whether the node has been told to stop.</summary>
    public bool IsStopping { get; init; }

    /// <summary>Gets a value indicating whether the node is a primary that was told to stop and had no successor.</summary>
    public bool HasNoSuccessor { get; init; }

    /// <summary>Gets whether the server's settings allow an automatic promotion, or null if that's unknown.</summary>
    public bool? IsOpen { get; init; }

    /// <summary>Gets a value indicating whether the node can be promoted.</summary>
    public bool IsEligible => IsPrimary || (HasSynchronized && IsSaved && !MayBeBehind);

    private string? ReplicationId { get; init; }

    /// <summary>
    /// Gets the replication ID that identifies the shard's dataset. A replica inherits this value from its primary. Unlike the server's
    /// current replication ID, it doesn't change in a failover.
    /// </summary>
    private string? Origin { get; init; }

    /// <summary>Gets the primary's address and replication ID from the last poll in which the link was up.</summary>
    private (string Address, string? ReplicationId)? LastLink { get; init; }

    /// <summary>Returns whether an <c>INFO</c> reply shows a rewrite of the append-only file that hasn't finished.</summary>
    public static bool IsRewriting(IReadOnlyDictionary<string, string> info) =>
        info.GetValueOrDefault("aof_rewrite_in_progress") == "1" || info.GetValueOrDefault("aof_rewrite_scheduled") == "1";

    /// <summary>Returns the state after the node has replied to a poll.</summary>
    /// <param name="info">The fields of the node's <c>INFO</c> reply.</param>
    /// <param name="primary">The primary that the node replicates, or null.</param>
    /// <param name="primaryCopy">The last known state of that primary, or null.</param>
    /// <param name="isPrimaryServing">Whether that primary replied to the same poll, and isn't stopping.</param>
    /// <param name="poll">The number of the poll.</param>
    /// <param name="isSharded">Whether different primaries have different data.</param>
    public ObservedCopy Update(
        IReadOnlyDictionary<string, string> info,
        RedisEndpoint? primary,
        ObservedCopy? primaryCopy,
        bool isPrimaryServing,
        long poll,
        bool isSharded)
    {
        string? Field(string name) => info.GetValueOrDefault(name);

        var before = Field("run_id") == RunId ? this : new() { LastCurrentPoll = LastCurrentPoll };
        var (isPrimary, isLinkUp) = (Field("role") == "master", Field("master_link_status") == "up");
        var isCopying = Field("master_sync_in_progress") == "1" || Field("loading") == "1";
        var isCurrent = isPrimary || (isLinkUp && isPrimaryServing);

        // A replica that moves to another shard keeps the old shard's data until it synchronizes. Until then, it reports the new primary's
        // address with the old replication ID. A failover looks the same, so compare Origin to distinguish the two cases.
        var address = $"{Field("master_host")}:{Field("master_port")}";
        var isReassigned = isSharded && !isPrimary && !isLinkUp && before.Origin != primaryCopy?.Origin
            && before.LastLink is { } last && last.Address != address && last.ReplicationId == Field("master_replid");

        // A routine rewrite leaves the old file valid. A full synchronization doesn't, and it also discards the previous replication ID.
        var hasSameHistory = before.ReplicationId == Field("master_replid") || before.ReplicationId == Field("master_replid2");
        return before with
        {
            RunId = Field("run_id"),
            ReplicationId = Field("master_replid"),
            Origin = (isLinkUp ? primaryCopy?.Origin : null) ?? (hasSameHistory ? before.Origin : null) ?? Field("master_replid"),
            Primary = isPrimary ? null : primary,
            IsPrimary = isPrimary,
            IsLinkUp = isLinkUp,
            IsReassigned = isReassigned,
            LastLink = isLinkUp ? (address, Field("master_replid")) : before.LastLink,

            // The time since the link went down is -1 if it has never been up.
            HasSynchronized = !isCopying && !isReassigned && (isLinkUp || Field("master_link_down_since_seconds") is not (null or "-1")),
            IsSaved = !isCopying && (!IsRewriting(info) || (before.IsSaved && hasSameHistory)),
            HasAppendOnlyFile = Field("aof_enabled") == "1",
            Offset = long.TryParse(Field("master_repl_offset"), provider: null, out var offset) ? offset : 0,
            LastCurrentPoll = isCurrent ? poll : isReassigned ? NeverCurrent : LastCurrentPoll,
            MayBeBehind = before.MayBeBehind && !isCurrent,
            HasNoSuccessor = before.HasNoSuccessor && isPrimary,
        };
    }
}
