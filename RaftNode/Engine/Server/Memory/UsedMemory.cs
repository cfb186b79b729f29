using RaftNode.Store.Memory;

namespace RaftNode.Server.Memory;

/// <summary>
/// The memory in use: the blocks of keys and values with what the allocator is taken to add to each, and everything else as the last
/// collection of all garbage left it.
/// </summary>
/// <remarks>
/// Garbage is not in use, and neither is what only passes through. Were they counted, a limit would refuse writes, or remove keys, for what
/// is about to be given back by itself.
/// </remarks>
internal sealed class UsedMemory
{
    /// <summary>
    /// While the limit is reached, what is garbage by now is looked for so often. It is a collection of all generations, and no more often.
    /// </summary>
    private const long MillisecondsBetweenCollections = 5000;

    /// <summary>A collection stalls all clients. It is worth that only if it may free this fraction of the limit.</summary>
    private const long LeastPart = 64;

    /// <summary>The managed bytes of a server that shares its process: the garbage collector cannot tell whose an object is.</summary>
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

    /// <summary>In use now.</summary>
    public long Bytes => DataBytes + ManagedBytes;

    /// <summary>The part of the used memory that keys, values and their indexes take.</summary>
    public static long DataBytes => Heap.UsedBytes;

    /// <summary>The memory that was in use when there was no key yet.</summary>
    public long StartupBytes { get; private set; }

    /// <summary>The most that was in use at any tick.</summary>
    public long PeakBytes { get; private set; }

    /// <summary>The part of the used memory that the garbage collector looks after: clients, buffers, the server itself.</summary>
    public long ManagedBytes { get; private set; }

    /// <summary>The memory that only passed through when the rest was measured, in bytes. It is no part of that.</summary>
    public long PassingBytes { get; private set; }

    /// <summary>The memory of the replication backlog. It counts as passing, since each eviction would add to it.</summary>
    public long BacklogBytes { get; set; }

    /// <summary>The further memory of the replication stream that slow replicas still need. It counts as passing too.</summary>
    public long ReplicaBytes { get; set; }

    /// <summary>Whether used memory exceeded the limit when the running command began, even after eviction.</summary>
    public bool IsShort { get; set; }

    /// <summary>Whether commands may take memory although it <see cref="IsShort"/>: a script with <c>allow-oom</c> runs.</summary>
    public bool MayExceedLimit { get; set; }

    /// <summary>Returns the managed bytes that only pass through; null while they are unknown.</summary>
    public Func<long?> Passing { get; set; } = static () => 0;

    /// <summary>The server is complete, and has no data yet.</summary>
    public void Start()
    {
        Measure();
        StartupBytes = PeakBytes = Bytes;
    }

    /// <summary>Takes the figures; to be called each tick.</summary>
    /// <param name="limit">The limit of the memory in use (<c>maxmemory</c>).</param>
    /// <param name="isReached">Whether as much is.</param>
    /// <param name="now">In milliseconds.</param>
    public void Sample(long limit, bool isReached, long now)
    {
        Measure();
        PeakBytes = Math.Max(PeakBytes, Bytes);
        if (isReached && ManagedBytes - StartupBytes > limit / LeastPart && now - _collectedAt >= MillisecondsBetweenCollections)
        {
            _collectedAt = now;
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        }
    }

    /// <summary>Returns all free memory to the system (MEMORY PURGE). Clients wait meanwhile.</summary>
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
    /// A collection of some generations leaves garbage in the others: it can only tell that less is in use than was thought.
    /// </summary>
    private void Measure()
    {
        if (!_ownsProcess)
        {
            ManagedBytes = NominalBytes;
            return;
        }

        var (last, full) = (GC.GetGCMemoryInfo(GCKind.Any), LastFull());
        if (last.Index == 0)
        {
            ManagedBytes = GC.GetTotalMemory(forceFullCollection: false);
            return;
        }

        if (last.Index == _lastCollection && full.Index == _lastFullCollection)
        {
            return;
        }

        var isFull = full.Index != _lastFullCollection;
        (_lastCollection, _lastFullCollection) = (last.Index, full.Index);
        var passing = Passing();
        var left = Math.Max(0, LeftBy(isFull ? full : last) - (passing ?? 0));
        if ((isFull && passing is not null) || left < ManagedBytes || ManagedBytes == 0)
        {
            (ManagedBytes, PassingBytes) = (left, passing ?? 0);
        }
    }

    private static GCMemoryInfo LastFull()
    {
        var (blocking, background) = (GC.GetGCMemoryInfo(GCKind.FullBlocking), GC.GetGCMemoryInfo(GCKind.Background));
        return blocking.Index > background.Index ? blocking : background;
    }

    private static long LeftBy(in GCMemoryInfo collection) => collection.HeapSizeBytes - collection.FragmentedBytes;
}
