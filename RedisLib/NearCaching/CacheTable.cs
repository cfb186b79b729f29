using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Unicode;
using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// The entries of a near cache, and the rules for storing and reading them. Pure: it is told the time. Safe for concurrent use: reads take
/// no lock, and all changes take one.
/// </summary>
internal sealed class CacheTable(NearCacheOptions limits)
{
    /// <summary>The longest cached key. Every write and invalidation decodes its key, and one of this size fits on the stack.</summary>
    public const int MaxKeyBytes = 4096;

    /// <summary>A value may take a quarter of the memory. A larger one would push most other entries out.</summary>
    private const int ShareOfLargestValue = 4;

    /// <summary>Writes in flight are counted by the hashes of their keys. A shared cell only keeps a reply from being stored.</summary>
    private const uint WriteCells = 4096;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, CacheEntry> _entries = new(concurrencyLevel: 1, capacity: 31, StringComparer.Ordinal);
    private readonly List<CacheEntry> _ring = [];
    private readonly int[] _writesOfKey = new int[WriteCells];
    private int _writesOfAllKeys;
    private int _hand;

    public int Count => _ring.Count;

    public long Bytes { get; private set; }

    public long Invalidations { get; private set; }

    public long Evictions { get; private set; }

    /// <summary>Returns the entry that answers a read, or null. The caller reads its clock during that read.</summary>
    public CacheEntry? Find(string key, ReadOnlySpan<string> fields, TimeSpan now)
    {
        // The lease comes first. In the other order the entry could be invalidated and the lease renewed between the two looks.
        if (!_entries.TryGetValue(key, out var entry) || !entry.Lease.IsValidAt(now) || !entry.IsReadable || !entry.Answers(fields, now))
        {
            return null;
        }

        // A write at each read would make processors fight for the memory.
        if (!entry.WasRead || !entry.Lease.WasUsed)
        {
            entry.WasRead = entry.Lease.WasUsed = true;
        }

        return entry;
    }

    /// <summary>Makes room for the reply to a read, before the read is sent.</summary>
    /// <returns>Null when the reply must not be stored, or need not.</returns>
    public CacheEntry? BeginFill(CacheLease lease, string key, ReadOnlySpan<string> fields, TimeSpan now)
    {
        lock (_lock)
        {
            if (lease.IsClosed || _writesOfAllKeys > 0 || WritesOf(key) > 0 || !CanBeInvalidated(key))
            {
                return null;
            }

            if (_entries.TryGetValue(key, out var old))
            {
                if (old.Lease == lease && old.Answers(fields, now))
                {
                    return null;
                }

                Remove(old);
            }

            var entry = new CacheEntry(lease, key, fields.ToArray()) { Index = _ring.Count };
            _entries[key] = entry;
            _ring.Add(entry);
            Bytes += entry.Bytes;
            Evict(spared: entry);
            return entry;
        }
    }

    /// <summary>Stores a reply, unless its key was invalidated since <see cref="BeginFill"/>.</summary>
    public void Complete(CacheEntry fill, RespValue value, TimeSpan expiresAt)
    {
        var bytes = CacheEntry.BytesOf(value);
        lock (_lock)
        {
            if (!Has(fill) || bytes > limits.MaxBytes / ShareOfLargestValue)
            {
                Abandon(fill);
                return;
            }

            (fill.Value, fill.ExpiresAt) = (value, expiresAt);
            fill.IsReadable = true;
            Bytes += bytes;
            Evict(spared: fill);
        }
    }

    /// <summary>Ends a fill that has got no value. A complete one stays.</summary>
    public void Abandon(CacheEntry fill)
    {
        lock (_lock)
        {
            if (Has(fill) && !fill.IsReadable)
            {
                Remove(fill);
            }
        }
    }

    public void Invalidate(ReadOnlySpan<byte> key) => Invalidate(key, writes: 0);

    /// <summary>Removes the entries of a lease, or of all leases.</summary>
    public void InvalidateAll(CacheLease? lease = null)
    {
        lock (_lock)
        {
            for (var index = _ring.Count - 1; index >= 0; index--)
            {
                if (lease is null || _ring[index].Lease == lease)
                {
                    Remove(_ring[index]);
                    Invalidations++;
                }
            }
        }
    }

    /// <summary>Removes the entries of a lost connection, and takes no more of it.</summary>
    public void Close(CacheLease lease)
    {
        lock (_lock)
        {
            lease.IsClosed = true;
            InvalidateAll(lease);
        }
    }

    /// <summary>Keeps a key out of the table until <see cref="EndWrite"/>, so that a client reads its own writes.</summary>
    public void BeginWrite(ReadOnlySpan<byte> key) => Invalidate(key, writes: 1);

    public void EndWrite(ReadOnlySpan<byte> key) => Invalidate(key, writes: -1);

    /// <summary>Keeps the table empty until <see cref="EndWriteOfAllKeys"/>.</summary>
    public void BeginWriteOfAllKeys()
    {
        Interlocked.Increment(ref _writesOfAllKeys);
        InvalidateAll();
    }

    public void EndWriteOfAllKeys() => Interlocked.Decrement(ref _writesOfAllKeys);

    /// <summary>A key with half a surrogate pair has another name at the server, so that its invalidation would not find it.</summary>
    private static bool CanBeInvalidated(string key) =>
        Utf8.FromUtf16(key, stackalloc byte[MaxKeyBytes], out _, out _, replaceInvalidSequences: false) == OperationStatus.Done;

    private void Invalidate(ReadOnlySpan<byte> key, int writes)
    {
        if (key.Length > MaxKeyBytes)
        {
            return;
        }

        Span<char> name = stackalloc char[key.Length];
        name = name[..Encoding.UTF8.GetChars(key, name)];
        lock (_lock)
        {
            WritesOf(name) += writes;
            if (_entries.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var entry))
            {
                Remove(entry);
                Invalidations++;
            }
        }
    }

    private ref int WritesOf(scoped ReadOnlySpan<char> key)
    {
        // The hash of strings differs from process to process, and a simulation must repeat itself.
        var hash = 0u;
        foreach (var character in key)
        {
            hash = (hash * 31) + character;
        }

        return ref _writesOfKey[hash % WriteCells];
    }

    private bool Has(CacheEntry entry) => entry.Index < _ring.Count && _ring[entry.Index] == entry;

    /// <summary>The CLOCK algorithm: a hand goes round, and removes the entries that were not read since it last passed.</summary>
    private void Evict(CacheEntry spared)
    {
        // Readers mark entries again meanwhile, so the marks count for one round only.
        for (var chances = _ring.Count; _ring.Count > limits.MaxEntries || Bytes > limits.MaxBytes; chances--)
        {
            _hand = (_hand + 1) % _ring.Count;
            var entry = _ring[_hand];
            if (entry == spared ? _ring.Count == 1 : !entry.WasRead || chances <= 0)
            {
                Remove(entry);
                Evictions++;
            }

            entry.WasRead = false;
        }
    }

    private void Remove(CacheEntry entry)
    {
        entry.IsReadable = false;
        _entries.TryRemove(entry.Key, out _);
        var last = _ring[^1];
        last.Index = entry.Index;
        _ring[entry.Index] = last;
        _ring.RemoveAt(_ring.Count - 1);
        Bytes -= entry.Bytes;
    }
}
