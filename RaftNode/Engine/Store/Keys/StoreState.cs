using RaftNode.Store.Scripts;

namespace RaftNode.Store.Keys;

/// <summary>The state that the databases share, and their input from outside: they have no clock of their own.</summary>
internal sealed class StoreState(IStoreObserver observer)
{
    private readonly List<ITimedValue> _partlyHidden = [];

    /// <summary>The time of the command that runs, in milliseconds of Unix time.</summary>
    public long Now { get; set; }

    /// <summary>The time for deadlines between servers. It is <see cref="Now"/> unless a test holds the clock of the data.</summary>
    public long RealNow => MachineNow ?? Now;

    /// <summary>The machine's time while a test holds the clock of the data, else null.</summary>
    public long? MachineNow { get; set; }

    /// <summary>The lower bound of the time: the time of changes that another server has made.</summary>
    public long LeastNow { get; set; }

    /// <summary>Whether clients are paused: the data stays as it is meanwhile.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether the append-only file cannot be written now. Until it can, expired keys are hidden and not removed.</summary>
    public bool HasUntoldChanges { get; set; }

    /// <summary>Whether a key is removed when it is found to have expired. Else it is hidden from reads, and a write removes it.</summary>
    public bool RemovesExpired => MayChange && !FollowsMaster && !AwaitsReplicas;

    /// <summary>Whether FAILOVER holds the data still, until a replica has all of it and has taken over.</summary>
    public bool IsFailingOver { get; set; }

    /// <summary>Whether a shutdown holds the data still, until the replicas have all of it.</summary>
    public bool IsDraining { get; set; }

    /// <summary>Whether writes, expiry and eviction wait, so that replicas can catch up.</summary>
    public bool AwaitsReplicas => IsFailingOver || IsDraining;

    /// <summary>Whether the data may change without a client's write.</summary>
    public bool MayChange => !IsPaused && !HasUntoldChanges;

    /// <summary>Whether a master sends the removals of expired keys. Its next command may still need such a key.</summary>
    public bool FollowsMaster { get; set; }

    /// <summary>Whether only the master changes the data, so that no lookup removes an expired key or element.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>
    /// Whether the data follows a log. Keys then expire by the log and not by the clock, since they were live when it was written. Reads
    /// see them as long: the leader's clock may be behind, so the leader could still return them.
    /// </summary>
    public bool IsReplaying { get; set; }

    /// <summary>
    /// Whether values are read from a file or a payload. Such a key raises no event, since it is not new or not stored yet.
    /// </summary>
    public bool IsLoading { get; set; }

    /// <summary>The number of changes that commands have made since the start.</summary>
    public long Changes { get; set; }

    /// <summary>The numbers of keys that were to be read and were there, or were not.</summary>
    public KeyReads Reads { get; } = new(observer);

    /// <summary>The number of the snapshot that was begun last: an entry with another one is not in it yet, nor newer than it.</summary>
    public byte Epoch { get; set; }

    /// <summary>
    /// The number of snapshots in a row that were begun and not ended, so that entries have as many numbers, and one of before them.
    /// </summary>
    public int GivenUpEpochs { get; set; }

    /// <summary>The snapshot that is being taken, which is shown each entry before that changes or goes; null when there is none.</summary>
    public ISnapshot? Snapshot { get; set; }

    /// <summary>Keeps how keys are used.</summary>
    public KeyUses Uses { get; set; } = new(new EvictionSettings(), new Random());

    /// <summary>The strings that are being read piece by piece.</summary>
    public OpenStrings OpenStrings { get; } = new(observer);

    /// <summary>The string that is copied before the command runs that stores it.</summary>
    public StringAhead StringAhead { get; } = new();

    /// <summary>The memory of values that are gone from the data, until a snapshot or a client has all of them, in bytes.</summary>
    public long LeavingBytes => OpenStrings.KeptBytes + (Snapshot?.KeptBytes ?? 0);

    /// <summary>Whether the running command only reads. Otherwise every entry that it gets counts as changed.</summary>
    public bool IsReading { get; set; }

    public ObjectStore Objects { get; } = new();

    /// <summary>
    /// The scripts that the members of a group have in common. A server on its own forgets its scripts when it ends, as Redis does.
    /// </summary>
    public ProgramTexts Scripts { get; } = new();

    /// <summary>The libraries of functions.</summary>
    public ProgramTexts Libraries { get; } = new();

    public IStoreObserver Observer { get; } = observer;

    /// <summary>Whether a point in time, in milliseconds of Unix time, is over for the keys that end then.</summary>
    public bool IsOver(long expiresAt) => expiresAt <= Now && !IsReplaying;

    /// <summary>Hides the elements of a value whose time is over, from the command that runs.</summary>
    public void HideEnded(ITimedValue value)
    {
        value.HiddenUntil = Now;
        _partlyHidden.Add(value);
    }

    /// <summary>The command that was reading is done: nothing is hidden any more.</summary>
    public void ShowEnded()
    {
        if (_partlyHidden.Count > 0)
        {
            _partlyHidden.ForEach(static value => value.HiddenUntil = 0);
            _partlyHidden.Clear();
        }
    }
}

/// <summary>Receives the events of keys.</summary>
internal interface IStoreObserver
{
    /// <summary>A key has been removed because its time was over.</summary>
    void Expired(Keyspace keyspace, ReadOnlySpan<byte> key);

    /// <summary>A command has found a key or some of its elements expired, and may leave their removal for later.</summary>
    void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>A key is removed to make room for others.</summary>
    void Evicted(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>An element of a key has been removed because its time was over; the key goes with the last one.</summary>
    void ElementExpired(Keyspace keyspace, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, bool isLast)
    {
    }

    /// <summary>A key that is new has been added.</summary>
    void Created(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>A key that was to be read is not here.</summary>
    void Missed(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
    }

    /// <summary>A large value is not needed any more. Its memory is to be given back, here or where it delays no client.</summary>
    void Discarded(IStoredObject value);
}
