using RaftNode.Store.Memory;

namespace RaftNode.Server.Memory;

/// <summary>
/// Tracks the server's used memory: the native allocations for keys and values, including estimated allocator overhead, plus the managed
/// memory that survived the last full garbage collection.
/// </summary>
/// <remarks>
/// Garbage and transient buffers aren't counted. Otherwise the server would reject writes or evict keys because of memory that is about to
/// be freed anyway.
/// </remarks>
internal sealed class UsedMemory
{
    /// <summary>
    /// The minimum interval between the full garbage collections that are forced while the memory limit is reached, in milliseconds.
    /// </summary>
    private const long MillisecondsBetweenCollections = 5000;

    /// <summary>
    /// The divisor that sets the threshold for a forced garbage collection. A collection stalls all clients, so it is forced only if it
    /// could free more than the memory limit divided by this value.
    /// </summary>
    private const long MinGainDivisor = 64;

    /// <summary>
    /// The managed memory that is reported for a server that shares its process. The garbage collector can't attribute objects to one
    /// server.
    /// </summary>
    private const long NominalBytes = 64 * 1024;

    private readonly bool _ownsProcess;
    private long _lastCollection;
    private long _lastFullCollection;
    private long _collectedAt;

    public UsedMemory(bool ownsProcess = true)
    {
        _ownsProcess = ownsProcess;
        Start();
    }

    /// <summary>Gets the total used memory, in bytes.</summary>
    public long Bytes => DataBytes + ManagedBytes;

    /// <summary>Gets the memory used by keys, values and their indexes, in bytes.</summary>
    public static long DataBytes => Heap.UsedBytes;

    /// <summary>Gets the memory that was used at startup before any keys were loaded, in bytes.</summary>
    public long StartupBytes { get; private set; }

    /// <summary>Gets the peak used memory, in bytes. It is sampled once per tick.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>Gets the managed memory used by clients, buffers and the server itself, in bytes.</summary>
    public long ManagedBytes { get; private set; }

    /// <summary>Gets the transient memory that was excluded from <see cref="ManagedBytes"/> at the last measurement, in bytes.</summary>
    public long TransientBytes { get; private set; }

    /// <summary>
    /// Gets or sets the size of the replication backlog, in bytes. It is excluded from used memory, because every eviction adds to the
    /// backlog.
    /// </summary>
    public long BacklogBytes { get; set; }

    /// <summary>
    /// Gets or sets the size of the replication stream that is retained beyond the backlog for slow replicas. It is excluded from used
    /// memory.
    /// </summary>
    public long ReplicaBytes { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether used memory still exceeded the limit after eviction when the current command started.
    /// </summary>
    public bool IsOverLimit { get; set; }

    /// <summary>
    /// Gets or sets a value indicating whether commands can exceed the memory limit because a script with the <c>allow-oom</c> flag is
    /// running.
    /// </summary>
    public bool MayExceedLimit { get; set; }

    /// <summary>
    /// Gets or sets the function that returns the size of transient managed memory in bytes, or null if the size is currently unknown.
    /// </summary>
    public Func<long?> GetTransientBytes { get; set; } = static () => 0;

    /// <summary>Records the baseline memory usage. Call this method after the server is created and before data is loaded.</summary>
    public void Start()
    {
        // This estimate applies until the first garbage collection. A later reading of the heap's size would include garbage.
        ManagedBytes = GC.GetTotalMemory(forceFullCollection: false);
        Measure();
        StartupBytes = PeakBytes = Bytes;
    }

    /// <summary>
    /// Samples memory usage, and forces a garbage collection if that could help to stay within the limit. Call this method on every tick.
    /// </summary>
    /// <param name="limit">The effective limit on used memory, in bytes.</param>
    /// <param name="isReached">Whether the limit has been reached.</param>
    /// <param name="now">The current time, in milliseconds.</param>
    public void Sample(long limit, bool isReached, long now)
    {
        Measure();
        PeakBytes = Math.Max(PeakBytes, Bytes);
        if (isReached && ManagedBytes - StartupBytes > limit / MinGainDivisor && now - _collectedAt >= MillisecondsBetweenCollections)
        {
            _collectedAt = now;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>
    /// Returns all free memory to the operating system (MEMORY PURGE). Clients are blocked until the operation completes.
    /// </summary>
    public void Purge()
    {
        if (!_ownsProcess)
        {
            return;
        }

        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        Heap.Trim();
        Measure();
    }

    /// <summary>
    /// Updates <see cref="ManagedBytes"/> from the last garbage collection. A partial collection can only lower the estimate, because it
    /// leaves garbage in older generations.
    /// </summary>
    private void Measure()
    {
        if (!_ownsProcess)
        {
            ManagedBytes = NominalBytes;
            return;
        }

        var (last, full) = (GC.GetGCMemoryInfo(GCKind.Any), LastFull());
        if (last.Index == _lastCollection && full.Index == _lastFullCollection)
        {
            return;
        }

        var isFull = full.Index != _lastFullCollection;
        (_lastCollection, _lastFullCollection) = (last.Index, full.Index);
        var transient = GetTransientBytes();
        var live = Math.Max(0, GetLiveBytes(isFull ? full : last) - (transient ?? 0));
        if ((isFull && transient is not null) || live < ManagedBytes || ManagedBytes == 0)
        {
            (ManagedBytes, TransientBytes) = (live, transient ?? 0);
        }
    }

    private static GCMemoryInfo LastFull()
    {
        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        return blocking.Index > background.Index ? blocking : background;
    }

    private static long GetLiveBytes(in GCMemoryInfo collection) => collection.HeapSizeBytes - collection.FragmentedBytes;
}
