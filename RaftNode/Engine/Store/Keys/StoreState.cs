using RaftNode.Store.Scripts;

namespace RaftNode.Store.Keys;

/// <summary>Holds the state that all databases share, including external inputs such as the current time.</summary>
internal sealed class StoreState(IStoreObserver observer)
{
    private readonly List<IExpiringElements> _partlyHidden = [];

    /// <summary>Gets or sets the time of the current command, in Unix milliseconds.</summary>
    public long Now { get; set; }

    /// <summary>
    /// Gets the time to use for timeouts and statistics, in Unix milliseconds. This equals <see cref="Now"/> unless a test controls the
    /// store's clock.
    /// </summary>
    public long RealNow => MachineNow ?? Now;

    /// <summary>
    /// Gets or sets the system time in Unix milliseconds if a test controls the store's clock, or <see langword="null"/> otherwise.
    /// </summary>
    public long? MachineNow { get; set; }

    /// <summary>
    /// Gets or sets the lower bound for the store's clock. The bound keeps the clock from falling behind the time of changes that have
    /// already been applied, including changes from another server.
    /// </summary>
    public long MinNow { get; set; }

    /// <summary>Gets or sets a value indicating whether clients are paused. The data set doesn't change during a pause.</summary>
    public bool IsPaused { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether writes to the append-only file are failing. Until they succeed, expired keys are hidden
    /// instead of removed.
    /// </summary>
    public bool HasUnloggedChanges { get; set; }

    /// <summary>
    /// Gets a value indicating whether expired keys are removed as soon as they are found. Otherwise, reads hide them and only writes
    /// remove them.
    /// </summary>
    public bool RemovesExpired => MayChange && !FollowsMaster && !AwaitsReplicas;

    /// <summary>
    /// Gets or sets a value indicating whether <c>FAILOVER</c> has paused writes until a replica catches up and takes over.
    /// </summary>
    public bool IsFailingOver { get; set; }

    /// <summary>Gets or sets a value indicating whether a shutdown has paused writes until the replicas catch up.</summary>
    public bool IsDraining { get; set; }

    /// <summary>Gets a value indicating whether writes, expiration, and eviction are paused so that replicas can catch up.</summary>
    public bool AwaitsReplicas => IsFailingOver || IsDraining;

    /// <summary>Gets a value indicating whether the server can modify the data on its own, for example by expiring keys.</summary>
    public bool MayChange => !IsPaused && !HasUnloggedChanges;

    /// <summary>
    /// Gets a value indicating whether the server relies on its master to delete expired keys. A replica must keep an expired key
    /// because the master's next command may still use it.
    /// </summary>
    public bool FollowsMaster { get; private set; }

    /// <summary>
    /// Gets a value indicating whether only the master can modify the data. If so, lookups don't remove expired keys or fields.
    /// </summary>
    public bool IsReadOnly { get; private set; }

    /// <summary>
    /// Gets a value indicating whether the server is replaying a log or is a Raft node that isn't the leader. In this state, keys are
    /// deleted by log entries and don't expire by the local clock, because they were live when the log was written.
    /// </summary>
    /// <remarks>
    /// Reads also see these keys until the log deletes them, because the leader's clock may be behind and the leader could still return
    /// them.
    /// </remarks>
    public bool IsReplaying { get; private set; }

    /// <summary>Gets a value indicating whether <c>maxmemory</c> is ignored because the master decides which keys are evicted.</summary>
    public bool IgnoresMemoryLimit { get; private set; }

    /// <summary>Gets or sets the server's role. The setter precomputes the flags that commands check, so each is a field read.</summary>
    public ServerRole Role
    {
        get;
        set
        {
            field = value;
            var isImporting = value.Replication == ReplicationRole.ImportingNode;
            FollowsMaster = value.Replication != ReplicationRole.Master;
            IsReadOnly = isImporting || value.Replication == ReplicationRole.ReadOnlyReplica;
            IgnoresMemoryLimit = isImporting || (FollowsMaster && value.ReplicaIgnoresMaxMemory);
            IsReplaying = value.IsRaftFollower || value.IsApplyingLog;
        }
    }

    /// <summary>
    /// Gets or sets a value indicating whether values are being loaded from a file or a <c>DUMP</c> payload. Loading doesn't raise new-key
    /// events, because the keys either aren't new or aren't stored yet.
    /// </summary>
    public bool IsLoading { get; set; }

    /// <summary>Gets or sets the number of changes that commands have made since startup.</summary>
    public long Changes { get; set; }

    /// <summary>Gets the keyspace hit and miss counters.</summary>
    public KeyspaceHitCounter Reads { get; } = new(observer);

    /// <summary>
    /// Gets or sets the epoch of the most recently started snapshot. An entry with a different epoch predates that snapshot and hasn't been
    /// saved by it yet.
    /// </summary>
    public byte Epoch { get; set; }

    /// <summary>
    /// Gets or sets the number of consecutive snapshots that were started but not completed. Entries can carry the epoch of any of these
    /// snapshots or the epoch that preceded them.
    /// </summary>
    public int AbandonedEpochs { get; set; }

    /// <summary>
    /// Gets or sets the snapshot in progress, or <see langword="null"/> if there is none. The snapshot is notified before an entry is
    /// modified or deleted.
    /// </summary>
    public ISnapshot? Snapshot { get; set; }

    /// <summary>Gets or sets the tracker that maintains the LRU and LFU data of keys.</summary>
    public KeyAccessTracker AccessTracker { get; set; } = new(new EvictionSettings(), new Random());

    /// <summary>Gets the large strings that are currently being read in chunks.</summary>
    public OpenStrings OpenStrings { get; } = new(observer);

    /// <summary>Gets the buffer into which a large string is copied before the command that stores it runs.</summary>
    public StagedString StagedString { get; } = new();

    /// <summary>Gets the memory used by deleted values that a snapshot or a client is still reading, in bytes.</summary>
    public long RetainedBytes => OpenStrings.RetainedBytes + (Snapshot?.RetainedBytes ?? 0);

    /// <summary>
    /// Gets or sets a value indicating whether the current command is read-only. Otherwise, every entry that the command looks up is
    /// treated as modified.
    /// </summary>
    public bool IsReading { get; set; }

    public ObjectStore Objects { get; } = new();

    /// <summary>
    /// Gets the Lua scripts that are replicated across the Raft group. As in Redis, a standalone server doesn't persist its scripts.
    /// </summary>
    public ScriptSources Scripts { get; } = new();

    /// <summary>Gets the source code of the loaded function libraries.</summary>
    public ScriptSources Libraries { get; } = new();

    public IStoreObserver Observer { get; } = observer;

    /// <summary>
    /// Returns whether an expiration time, in Unix milliseconds, has passed. Returns <see langword="false"/> while
    /// <see cref="IsReplaying"/> is set.
    /// </summary>
    public bool IsExpired(long expiresAt) => expiresAt <= Now && !IsReplaying;

    /// <summary>Hides the expired elements of a value from the current command.</summary>
    public void HideExpired(IExpiringElements value)
    {
        value.HiddenUntil = Now;
        _partlyHidden.Add(value);
    }

    /// <summary>Makes all hidden expired elements visible again. Call this method when the current read-only command completes.</summary>
    public void UnhideExpired()
    {
        if (_partlyHidden.Count > 0)
        {
            _partlyHidden.ForEach(static value => value.HiddenUntil = 0);
            _partlyHidden.Clear();
        }
    }
}

/// <summary>Receives notifications about keyspace events, such as expiration and eviction.</summary>
internal interface IStoreObserver
{
    /// <summary>Called when a key is removed because it has expired.</summary>
    void Expired(Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <summary>Called when a command finds that a key or some of its fields have expired. The removal may be deferred.</summary>
    void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>Called when a key is evicted to free memory.</summary>
    void Evicted(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>Called after an expired field is removed from a key. If it was the last field, the key is deleted as well.</summary>
    void ElementExpired(Keyspace keyspace, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, bool isLast)
    {
    }

    /// <summary>Called after a new key is added.</summary>
    void Created(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>Called when a command tries to read a key that doesn't exist.</summary>
    void Missed(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>
    /// Called when a large value is no longer needed. The observer must free the value, either immediately or on a background thread.
    /// </summary>
    void Discarded(IStoredObject value);
}
