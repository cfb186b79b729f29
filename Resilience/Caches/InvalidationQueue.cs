namespace RedisTopologies.Resilience.Caches;

/// <summary>Tracks the keys and tags whose entries might be stale. It performs no I/O, and is thread-safe.</summary>
/// <remarks>
/// Each write in flight holds a ticket. An entry leaves the queue only when an invalidation succeeds that was sent after every failed or
/// abandoned write of that key had finished. Otherwise, a late write could restore an old value.
/// </remarks>
internal sealed class InvalidationQueue(int capacity, Action<int> countChanged)
{
    /// <summary>The number of characters that count as one queue entry. This limits the memory that long keys use.</summary>
    private const int CharactersPerPlace = 256;

    private readonly Dictionary<(string Name, bool IsTag), LinkedListNode<Entry>> _entries = [];
    private readonly LinkedList<Entry> _ready = new();
    private volatile int _count;
    private int _places;
    private int _tags;

    public int Count => _count;

    /// <summary>Returns whether a pending invalidation might apply to a key.</summary>
    public bool Covers(string key)
    {
        if (_count == 0)
        {
            return false;
        }

        lock (_entries)
        {
            return _tags > 0 || _entries.ContainsKey((key, false));
        }
    }

    /// <summary>Records a write in flight, or returns null if the queue is full.</summary>
    public Ticket? TryAdd(Invalidation invalidation)
    {
        lock (_entries)
        {
            if (!_entries.TryGetValue((invalidation.Name, invalidation.IsTag), out var node))
            {
                if (_places >= capacity)
                {
                    return null;
                }

                _entries.Add((invalidation.Name, invalidation.IsTag), node = new(new Entry(invalidation)));
                Account(invalidation, 1);
            }

            node.Value.Invalidation = invalidation;
            return Begin(node);
        }
    }

    /// <summary>Begins the replay of entries that have no write in flight.</summary>
    public List<Ticket> Take(int limit)
    {
        lock (_entries)
        {
            List<Ticket> tickets = [];
            while (tickets.Count < limit && _ready.First is { } node)
            {
                tickets.Add(Begin(node));
            }

            return tickets;
        }
    }

    /// <summary>Records that a write has finished, and returns whether the entry now needs a replay.</summary>
    public bool End(Ticket ticket, bool invalidated)
    {
        lock (_entries)
        {
            var entry = ticket.Node.Value;
            if (invalidated)
            {
                entry.Repaired = Math.Max(entry.Repaired, ticket.Failures);
            }
            else
            {
                entry.Failures++;
            }

            if (--entry.InFlight > 0)
            {
                return false;
            }

            if (entry.Repaired < entry.Failures)
            {
                _ready.AddLast(ticket.Node);
                return true;
            }

            _entries.Remove((entry.Invalidation.Name, entry.Invalidation.IsTag));
            Account(entry.Invalidation, -1);
            return false;
        }
    }

    private static Ticket Begin(LinkedListNode<Entry> node)
    {
        node.List?.Remove(node);
        node.Value.InFlight++;
        return new Ticket(node, node.Value.Failures);
    }

    private void Account(Invalidation invalidation, int change)
    {
        _count = _entries.Count;
        _places += change * (1 + (invalidation.Name.Length / CharactersPerPlace));
        _tags += invalidation.IsTag ? change : 0;
        countChanged(change);
    }

    /// <summary>A write in flight, with the number of failures that its entry had when the write began.</summary>
    internal readonly record struct Ticket(LinkedListNode<Entry> Node, long Failures);

    internal sealed class Entry(Invalidation invalidation)
    {
        /// <summary>The latest invalidation of the key or tag.</summary>
        public Invalidation Invalidation { get; set; } = invalidation;

        public int InFlight { get; set; }

        public long Failures { get; set; }

        /// <summary>The value of <see cref="Failures"/> when the latest successful invalidation was sent.</summary>
        public long Repaired { get; set; }
    }
}
