using RaftNode.Raft.Wal.Disks;

namespace Simulation.Disks;

/// <summary>
/// A disk in memory that keeps apart what is on it and what is only in the memory of the system, loses its power, fails, is full and
/// decays when it is told to.
/// </summary>
internal sealed class FaultyDisk : IDisk
{
    private readonly Dictionary<string, FaultyInode> _names = [];
    private readonly Dictionary<string, FaultyInode> _durableNames = [];
    private readonly List<(string Name, FaultyInode? File)[]> _pendingNames = [];

    /// <summary>Counts up with each start of the machine or process: files that were open before cannot be used any more.</summary>
    public int Life { get; private set; }

    /// <summary>The number of further changes that the disk takes before the process or the machine ends; null for any number.</summary>
    public int? ChangesLeft { get; set; }

    /// <summary>The number of further syncs that succeed; null for any number.</summary>
    public int? SyncsLeft { get; set; }

    /// <summary>The room that is left, in bytes; null for any.</summary>
    public long? Room { get; set; }

    /// <summary>Whether a sync that fails does so for want of room.</summary>
    public bool IsFullAtSync { get; set; }

    /// <summary>The number of changes that were asked for.</summary>
    public int Changes { get; private set; }

    /// <summary>The number of writes that were asked for.</summary>
    public int Writes { get; private set; }

    /// <summary>Files that were synced, in order.</summary>
    public List<string> Syncs { get; } = [];

    /// <summary>The action that runs before a file is synced.</summary>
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
            return _names.TryGetValue(name, out var file) ? new FaultyFile(this, name, file) : throw new DiskException($"{name} is not there", isFull: false);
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

    public void SyncFolder()
    {
        Change();
        TakeSync("");
        lock (_names)
        {
            foreach (var change in _pendingNames)
            {
                Apply(change, _durableNames);
            }

            _pendingNames.Clear();
        }
    }

    /// <summary>The bytes of a file.</summary>
    public byte[] Read(string name) => _names[name].Current;

    /// <summary>The places of a file that mean something: a long row of zeros fills pages up.</summary>
    public IEnumerable<int> Offsets(string name)
    {
        var bytes = Read(name);
        return Enumerable.Range(0, bytes.Length).Where(at => bytes.AsSpan(Math.Max(0, at - 50), Math.Min(100, bytes.Length - Math.Max(0, at - 50))).ContainsAnyExcept((byte)0));
    }

    /// <summary>Replaces the bytes of a file, on the disk.</summary>
    public void Overwrite(string name, byte[] bytes) => _names[name].Decay(bytes);

    /// <summary>Removes a file behind the back of the system.</summary>
    public void Lose(string name)
    {
        _names.Remove(name);
        _durableNames.Remove(name);
    }

    /// <summary>Another bit in one byte of a file, on the disk.</summary>
    public void Flip(string name, long offset, int bit)
    {
        var bytes = Read(name);
        bytes[offset] ^= (byte)(1 << bit);
        Overwrite(name, bytes);
    }

    /// <summary>The process ended: the system has what it was given, and may not have brought it to the disk.</summary>
    public void Kill() => Restart();

    /// <summary>All is on the disk that was written.</summary>
    public void SettleAll()
    {
        foreach (var file in _names.Values)
        {
            file.Settle();
        }

        _durableNames.Clear();
        foreach (var (name, file) in _names)
        {
            _durableNames[name] = file;
        }

        _pendingNames.Clear();
    }

    /// <summary>The power is lost: of what was not synced any sectors and names are there, and any not.</summary>
    /// <param name="random">Which.</param>
    /// <param name="share">The share of them that is there.</param>
    public void CutPower(Random random, double share)
    {
        foreach (var change in _pendingNames)
        {
            if (random.NextDouble() < share)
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
            file.CutPower(random, share);
        }

        Restart();
    }

    /// <summary>Another disk with the same content, all of it on the disk.</summary>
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

    /// <summary>Takes room for a write.</summary>
    /// <returns>The part of the growth of a file that there is room for.</returns>
    internal long TakeWrite(long growth)
    {
        Writes++;
        var taken = Math.Min(growth, Room ?? growth);
        Room -= taken;
        return taken;
    }

    internal void GiveBack(long room) => Room += room;

    internal void TakeSync(string name)
    {
        Syncing(name);
        Syncs.Add(name);
        if (SyncsLeft is 0)
        {
            throw IsFullAtSync ? new DiskException("No space left on device", isFull: true) : new DiskException("Input/output error", isFull: false);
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
        Life++;
        ChangesLeft = null;
        SyncsLeft = null;
        IsFullAtSync = false;
        Room = null;
    }
}
