using RaftNode.Server.Sessions;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Tracking;

/// <summary>Tracks the keys that clients might have cached, oldest first. A key is removed from the table when it is invalidated.</summary>
internal sealed class TrackingTable
{
    /// <summary>
    /// The maximum total length of the tracked key names, in bytes. Without a limit, reading nonexistent keys with long names could use
    /// unbounded memory.
    /// </summary>
    private const long MaxNameBytes = 256L << 20;

    /// <summary>The approximate memory used by a key that one cache tracks, in bytes, excluding the key name.</summary>
    private const int KeyOverheadBytes = 250;

    private readonly Dictionary<IKeyCache, Holder> _holders = [];
    private readonly Queue<(Holder Holder, IEnumerator<LinkedListNode<TrackedKey>> Keys)> _removing = new();
    private Dictionary<byte[], LinkedListNode<TrackedKey>> _keys = new(BytesComparer.Instance);
    private LinkedList<TrackedKey> _byAge = [];
    private long _nameBytes;

    /// <summary>Gets or sets the maximum number of tracked keys (<c>tracking-table-max-keys</c>), or 0 for no limit.</summary>
    public long MaxKeys { get; set; }

    /// <summary>Gets or sets the memory limit of the table, in bytes.</summary>
    public long MaxBytes { get; set; } = long.MaxValue;

    public int CacheCount => _holders.Count;

    public int KeyCount => _keys.Count;

    /// <summary>Gets the total number of tracked items. A key is counted once for each cache that holds it.</summary>
    public long ItemCount => _holders.Values.Sum(holder => (long)holder.Keys.Count);

    /// <summary>Gets a value indicating whether <see cref="Shrink"/> has keys to remove.</summary>
    public bool HasExcess => _removing.Count > 0 || (MaxKeys > 0 && _keys.Count > MaxKeys) || _nameBytes > MaxNameBytes
        || _nameBytes + ((long)_keys.Count * KeyOverheadBytes) > MaxBytes;

    public void Add(IKeyCache cache) => _holders.TryAdd(cache, new Holder(cache));

    /// <summary>
    /// Removes a cache. <see cref="Shrink"/> removes its keys incrementally, because removing a million keys at once would stall the
    /// server.
    /// </summary>
    public void Remove(IKeyCache cache)
    {
        if (_holders.Remove(cache, out var holder))
        {
            holder.IsRemoved = true;
            _removing.Enqueue((holder, holder.Keys.GetEnumerator()));
        }

        if (_holders.Count == 0)
        {
            Clear();
        }
    }

    public bool Contains(IKeyCache cache, ReadOnlySpan<byte> key) =>
        _holders.TryGetValue(cache, out var holder) && Find(key) is { } node && holder.Keys.Contains(node);

    /// <summary>Records that a cache might hold a key. If the table is full, the oldest key is invalidated to make room.</summary>
    public void Track(IKeyCache cache, ReadOnlySpan<byte> key)
    {
        if (!_holders.TryGetValue(cache, out var holder))
        {
            return;
        }

        if (Find(key) is not { } node)
        {
            node = _byAge.AddLast(new TrackedKey(key.ToArray(), new List<Holder>(capacity: 1)));
            _keys.Add(node.Value.Name, node);
            _nameBytes += key.Length;
        }

        if (holder.Keys.Add(node))
        {
            node.Value.Holders.Add(holder);
            Shrink(steps: 1);
        }
    }

    public void Invalidate(ReadOnlySpan<byte> key, Session? changer)
    {
        if (Find(key) is not { } node)
        {
            return;
        }

        Drop(node);
        foreach (var holder in node.Value.Holders)
        {
            if (!holder.IsRemoved)
            {
                holder.Keys.Remove(node);
                holder.Cache.Invalidate(key, changer);
            }
        }
    }

    public void InvalidateAll()
    {
        Clear();
        foreach (var holder in _holders.Values)
        {
            holder.Keys = [];
            holder.Cache.InvalidateAll();
        }
    }

    /// <summary>
    /// Removes the keys of removed caches, and then invalidates the oldest keys while the table exceeds its limits. Each step handles one
    /// key.
    /// </summary>
    public void Shrink(int steps)
    {
        for (; steps > 0 && HasExcess; steps--)
        {
            if (!_removing.TryPeek(out var removing))
            {
                Invalidate(_byAge.First!.Value.Name, changer: null);
            }
            else if (!removing.Keys.MoveNext())
            {
                _removing.Dequeue();
            }
            else if (removing.Keys.Current is { List: not null, Value.Holders: var holders } node)
            {
                holders.Remove(removing.Holder);
                if (holders.Count == 0)
                {
                    Drop(node);
                }
            }
        }
    }

    private LinkedListNode<TrackedKey>? Find(ReadOnlySpan<byte> key) =>
        _keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var node) ? node : null;

    private void Drop(LinkedListNode<TrackedKey> node)
    {
        _keys.Remove(node.Value.Name);
        _byAge.Remove(node);
        _nameBytes -= node.Value.Name.Length;
    }

    /// <summary>Clears the table by replacing its collections, which takes constant time and lets their memory be reclaimed.</summary>
    private void Clear()
    {
        _keys = new(BytesComparer.Instance);
        _byAge = [];
        _nameBytes = 0;
        _removing.Clear();
    }

    private readonly record struct TrackedKey(byte[] Name, List<Holder> Holders);

    /// <summary>Associates a cache with the keys that are tracked for it.</summary>
    private sealed class Holder(IKeyCache cache)
    {
        public IKeyCache Cache { get; } = cache;

        public HashSet<LinkedListNode<TrackedKey>> Keys { get; set; } = [];

        public bool IsRemoved { get; set; }
    }
}
