using RaftNode.Raft.Wal.Disks;

namespace Simulation.Disks;

/// <summary>
/// An in-memory disk for fault injection. It tracks synced data separately from the OS page cache, and can simulate power loss, I/O errors,
/// a full disk and bit rot.
/// </summary>
internal sealed class FaultyDisk : IDisk
{
    private readonly Dictionary<string, FaultyInode> _names = [];
    private readonly Dictionary<string, FaultyInode> _durableNames = [];
    private readonly List<(string Name, FaultyInode? File)[]> _pendingNames = [];

    /// <summary>
    /// Gets a counter that increases each time the process or machine restarts. Files opened before a restart can no longer be modified.
    /// </summary>
    public int Generation { get; private set; }

    /// <summary>
    /// Gets or sets the number of modifications that succeed before a simulated crash, or <see langword="null"/> for no limit.
    /// </summary>
    public int? ChangesLeft { get; set; }

    /// <summary>Gets or sets the number of syncs that succeed before syncs start to fail, or <see langword="null"/> for no limit.</summary>
    public int? SyncsLeft { get; set; }

    /// <summary>Gets or sets the free space in bytes, or <see langword="null"/> for no limit.</summary>
    public long? FreeBytes { get; set; }

    /// <summary>Gets or sets a value indicating whether a failing sync reports a full disk instead of an I/O error.</summary>
    public bool IsFullAtSync { get; set; }

    /// <summary>Gets the number of attempted modifications.</summary>
    public int Changes { get; private set; }

    /// <summary>Gets the number of attempted writes.</summary>
    public int Writes { get; private set; }

    /// <summary>Gets the names of the synced files, in the order they were synced.</summary>
    public List<string> Syncs { get; } = [];

    /// <summary>Gets or sets the callback that is invoked before a file is synced.</summary>
    public Action<string> Syncing { get; set; } = _ => { };

    public IReadOnlyList<string> List()
    {
        lock (_names)
        {
            return [.. _names.Keys];
        }
    }

    public IDiskFile Open(string name)
    {
        lock (_names)
        {
            return _names.TryGetValue(name, out var file)
                ? new FaultyFile(this, name, file)
                : throw new DiskException($"{name} does not exist", isFull: false);
        }
    }

    public IDiskFile Create(string name)
    {
        Change();
        var file = new FaultyInode();
        ChangeNames((name, file));
        return new FaultyFile(this, name, file);
    }

    public void Rename(string name, string to)
    {
        Change();
        ChangeNames((name, null), (to, _names[name]));
    }

    public void Delete(string name)
    {
        Change();
        ChangeNames((name, null));
    }

    public void SyncDirectory()
    {
        Change();
        BeginSync("");
        lock (_names)
        {
            foreach (var change in _pendingNames)
            {
                Apply(change, _durableNames);
            }

            _pendingNames.Clear();
        }
    }

    /// <summary>Returns a copy of a file's contents.</summary>
    public byte[] Read(string name) => _names[name].Current;

    /// <summary>Returns the file offsets that hold meaningful data, skipping long runs of zero padding.</summary>
    public IEnumerable<int> Offsets(string name)
    {
        var bytes = Read(name);
        return Enumerable.Range(0, bytes.Length)
            .Where(at => bytes.AsSpan(Math.Max(0, at - 50), Math.Min(100, bytes.Length - Math.Max(0, at - 50))).ContainsAnyExcept((byte)0));
    }

    /// <summary>Replaces the durable contents of a file.</summary>
    public void Overwrite(string name, byte[] bytes) => _names[name].Corrupt(bytes);

    /// <summary>Deletes a file immediately and durably, bypassing the file system API.</summary>
    public void Lose(string name)
    {
        _names.Remove(name);
        _durableNames.Remove(name);
    }

    /// <summary>Flips one bit in the durable contents of a file.</summary>
    public void Flip(string name, long offset, int bit)
    {
        var bytes = Read(name);
        bytes[offset] ^= (byte)(1 << bit);
        Overwrite(name, bytes);
    }

    /// <summary>Simulates a process crash. Unsynced writes remain in the OS page cache but aren't durable yet.</summary>
    public void Kill() => Restart();

    /// <summary>Makes all pending writes and directory changes durable.</summary>
    public void FlushAll()
    {
        foreach (var file in _names.Values)
        {
            file.Flush();
        }

        _durableNames.Clear();
        foreach (var (name, file) in _names)
        {
            _durableNames[name] = file;
        }

        _pendingNames.Clear();
    }

    /// <summary>Simulates a power failure in which a random subset of the unsynced sectors and directory changes survives.</summary>
    /// <param name="random">The random number generator that selects the surviving changes.</param>
    /// <param name="survivalRate">The probability that each unsynced change survives.</param>
    public void CutPower(Random random, double survivalRate)
    {
        foreach (var change in _pendingNames)
        {
            if (random.NextDouble() < survivalRate)
            {
                Apply(change, _durableNames);
            }
        }

        _pendingNames.Clear();
        _names.Clear();
        foreach (var (name, file) in _durableNames)
        {
            _names[name] = file;
        }

        foreach (var file in _durableNames.Values.Distinct())
        {
            file.CutPower(random, survivalRate);
        }

        Restart();
    }

    /// <summary>Creates a copy of the disk in which all current contents are durable.</summary>
    public FaultyDisk Copy()
    {
        var copy = new FaultyDisk();
        foreach (var name in _names.Keys)
        {
            copy._names[name] = copy._durableNames[name] = new FaultyInode();
            copy.Overwrite(name, Read(name));
        }

        return copy;
    }

    internal void Change()
    {
        Changes++;
        if (ChangesLeft is 0)
        {
            throw new DiskException("the power is off", isFull: false);
        }

        ChangesLeft--;
    }

    /// <summary>Reserves disk space for a write.</summary>
    /// <returns>The number of additional bytes that fit on the disk.</returns>
    internal long ReserveSpace(long growth)
    {
        Writes++;
        var taken = Math.Min(growth, FreeBytes ?? growth);
        FreeBytes -= taken;
        return taken;
    }

    internal void ReleaseSpace(long bytes) => FreeBytes += bytes;

    internal void BeginSync(string name)
    {
        Syncing(name);
        Syncs.Add(name);
        if (SyncsLeft is 0)
        {
            throw IsFullAtSync
                ? new DiskException("No space left on device", isFull: true)
                : new DiskException("Input/output error", isFull: false);
        }

        SyncsLeft--;
    }

    private static void Apply((string Name, FaultyInode? File)[] change, Dictionary<string, FaultyInode> names)
    {
        foreach (var (name, file) in change)
        {
            if (file is null)
            {
                names.Remove(name);
            }
            else
            {
                names[name] = file;
            }
        }
    }

    private void ChangeNames(params (string Name, FaultyInode? File)[] change)
    {
        lock (_names)
        {
            Apply(change, _names);
            _pendingNames.Add(change);
        }
    }

    private void Restart()
    {
        Generation++;
        ChangesLeft = null;
        SyncsLeft = null;
        IsFullAtSync = false;
        FreeBytes = null;
    }
}
