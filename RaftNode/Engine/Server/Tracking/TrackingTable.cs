using RaftNode.Server.Sessions;
using RaftNode.Store.Tables;

namespace RaftNode.Server.Tracking;

/// <summary>The keys that caches may hold, the oldest first. A key leaves the table with its invalidation.</summary>
internal sealed class TrackingTable
{
    /// <summary>The limit of all names together. Reads of missing keys with long names would else take any amount of memory.</summary>
    private const long MaxNameBytes = 256L << 20;

    /// <summary>The approximate memory of a tracked key with one cache, without its name.</summary>
    private const int KeyOverheadBytes = 250;

    private readonly Dictionary<IKeyCache, Holder> _holders = [];
    private readonly Queue<(Holder Holder, IEnumerator<LinkedListNode<TrackedKey>> Keys)> _leaving = new();
    private Dictionary<byte[], LinkedListNode<TrackedKey>> _keys = new(BytesComparer.Instance);
    private LinkedList<TrackedKey> _byAge = [];
    private long _nameBytes;

    /// <summary><c>tracking-table-max-keys</c>; 0 for no limit.</summary>
    public long MaxKeys { get; set; }

    /// <summary>The limit of the table's memory.</summary>
    public long MaxBytes { get; set; } = long.MaxValue;

    public int CacheCount => _holders.Count;

    public int KeyCount => _keys.Count;

    /// <summary>The number of pairs of a key and a cache.</summary>
    public long ItemCount => _holders.Values.Sum(holder => (long)holder.Keys.Count);

    /// <summary>Whether <see cref="Shrink"/> has work.</summary>
    public bool HasExcess => _leaving.Count > 0 || (MaxKeys > 0 && _keys.Count > MaxKeys) || _nameBytes > MaxNameBytes
        || _nameBytes + ((long)_keys.Count * KeyOverheadBytes) > MaxBytes;

    public void Add(IKeyCache cache) => _holders.TryAdd(cache, new Holder(cache));

    /// <summary>Removes a cache. Its keys go by <see cref="Shrink"/>, since a million at once would stall the server.</summary>
    public void Remove(IKeyCache cache)
    {
        if (_holders.Remove(cache, out var holder))
        {
            holder.IsRemoved = true;
            _leaving.Enqueue((holder, holder.Keys.GetEnumerator()));
        }

        if (_holders.Count == 0)
        {
            Clear();
        }
    }

    public bool Has(IKeyCache cache, ReadOnlySpan<byte> key) =>
        _holders.TryGetValue(cache, out var holder) && Find(key) is { } node && holder.Keys.Contains(node);

    /// <summary>Notes that a cache may hold a key from now on. In a full table the oldest key makes room.</summary>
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

    /// <summary>Drops keys of removed caches, then invalidates the oldest keys beyond the limits. A step is one key.</summary>
    public void Shrink(int steps)
    {
        for (; steps > 0 && HasExcess; steps--)
        {
            if (!_leaving.TryPeek(out var leaving))
            {
                Invalidate(_byAge.First!.Value.Name, changer: null);
            }
            else if (!leaving.Keys.MoveNext())
            {
                _leaving.Dequeue();
            }
            else if (leaving.Keys.Current is { List: not null, Value.Holders: var holders } node)
            {
                holders.Remove(leaving.Holder);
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

    /// <summary>New collections take constant time, and let the memory of the old ones go.</summary>
    private void Clear()
    {
        _keys = new(BytesComparer.Instance);
        _byAge = [];
        _nameBytes = 0;
        _leaving.Clear();
    }

    private readonly record struct TrackedKey(byte[] Name, List<Holder> Holders);

    /// <summary>A cache with its keys.</summary>
    private sealed class Holder(IKeyCache cache)
    {
        public IKeyCache Cache { get; } = cache;

        public HashSet<LinkedListNode<TrackedKey>> Keys { get; set; } = [];

        public bool IsRemoved { get; set; }
    }
}
