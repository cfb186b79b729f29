using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Unicode;
using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// Stores the entries of a near cache and handles their lookup, invalidation, and eviction. The caller supplies the current time. This
/// class is thread-safe: reads are lock-free and updates take a lock.
/// </summary>
internal sealed class CacheTable(NearCacheOptions limits)
{
    /// <summary>
    /// The maximum size of a cached key, in bytes. The limit allows keys to be decoded on the stack for each write and invalidation.
    /// </summary>
    public const int MaxKeyBytes = 4096;

    /// <summary>Limits a single value to a quarter of the cache size, because a larger value would evict most other entries.</summary>
    private const int MaxValueSizeDivisor = 4;

    /// <summary>The number of hash buckets for counting in-flight writes. A collision only prevents a reply from being cached.</summary>
    private const uint WriteBuckets = 4096;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, CacheEntry> _entries = new(concurrencyLevel: 1, capacity: 31, StringComparer.Ordinal);
    private readonly List<CacheEntry> _ring = [];
    private readonly int[] _writesOfKey = new int[WriteBuckets];
    private int _writesOfAllKeys;
    private int _hand;

    public int Count => _ring.Count;

    public long Bytes { get; private set; }

    public long Invalidations { get; private set; }

    public long Evictions { get; private set; }

    /// <summary>
    /// Returns the valid cached entry for a read, or null on a miss. The caller must take the <paramref name="now"/> timestamp during that
    /// read.
    /// </summary>
    public CacheEntry? Find(string key, ReadOnlySpan<string> fields, TimeSpan now)
    {
        // Check the lease before the entry. Otherwise, the entry could be invalidated and the lease renewed between the two checks.
        if (!_entries.TryGetValue(key, out var entry) || !entry.Lease.IsValidAt(now) || !entry.IsReadable || !entry.Matches(fields, now))
        {
            return null;
        }

        // Set the flags only if they aren't set yet, to avoid cache line contention on every read.
        if (!entry.WasRead || !entry.Lease.WasUsed)
        {
            entry.WasRead = entry.Lease.WasUsed = true;
        }

        return entry;
    }

    /// <summary>Reserves an entry for the reply to a read. Call this method before sending the read.</summary>
    /// <returns>The reserved entry, or null if the reply can't be cached or an entry already exists for it.</returns>
    public CacheEntry? BeginFill(CacheLease lease, string key, ReadOnlySpan<string> fields, TimeSpan now)
    {
        lock (_lock)
        {
            if (lease.IsClosed || _writesOfAllKeys > 0 || GetWriteCount(key) > 0 || !CanBeInvalidated(key))
            {
                return null;
            }

            if (_entries.TryGetValue(key, out var old))
            {
                if (old.Lease == lease && old.Matches(fields, now))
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

    /// <summary>Stores a reply, unless it is too large or its key was invalidated after <see cref="BeginFill"/> was called.</summary>
    public void Complete(CacheEntry fill, RespValue value, TimeSpan expiresAt)
    {
        var bytes = CacheEntry.GetSize(value);
        lock (_lock)
        {
            if (!Contains(fill) || bytes > limits.MaxBytes / MaxValueSizeDivisor)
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

    /// <summary>Removes a reserved entry that didn't receive a value. Has no effect on a completed entry.</summary>
    public void Abandon(CacheEntry fill)
    {
        lock (_lock)
        {
            if (Contains(fill) && !fill.IsReadable)
            {
                Remove(fill);
            }
        }
    }

    public void Invalidate(ReadOnlySpan<byte> key) => Invalidate(key, writes: 0);

    /// <summary>Removes all entries that belong to the specified lease, or all entries if the lease is null.</summary>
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

    /// <summary>
    /// Removes a lease's entries after its connection is lost and prevents new entries from being added under that lease.
    /// </summary>
    public void Close(CacheLease lease)
    {
        lock (_lock)
        {
            lease.IsClosed = true;
            InvalidateAll(lease);
        }
    }

    /// <summary>
    /// Invalidates a key and prevents it from being cached until <see cref="EndWrite"/> is called, so that the client reads its own writes.
    /// </summary>
    public void BeginWrite(ReadOnlySpan<byte> key) => Invalidate(key, writes: 1);

    public void EndWrite(ReadOnlySpan<byte> key) => Invalidate(key, writes: -1);

    /// <summary>Clears the table and prevents caching until <see cref="EndWriteOfAllKeys"/> is called.</summary>
    public void BeginWriteOfAllKeys()
    {
        Interlocked.Increment(ref _writesOfAllKeys);
        InvalidateAll();
    }

    public void EndWriteOfAllKeys() => Interlocked.Decrement(ref _writesOfAllKeys);

    /// <summary>
    /// Returns whether a key is short enough and is valid UTF-16. An unpaired surrogate is replaced during encoding, so the server's
    /// invalidation wouldn't match the cached key.
    /// </summary>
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
            GetWriteCount(name) += writes;
            if (_entries.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var entry))
            {
                Remove(entry);
                Invalidations++;
            }
        }
    }

    private ref int GetWriteCount(scoped ReadOnlySpan<char> key)
    {
        // Don't use string.GetHashCode, which is randomized per process. Simulation runs must be deterministic.
        var hash = 0u;
        foreach (var character in key)
        {
            hash = (hash * 31) + character;
        }

        return ref _writesOfKey[hash % WriteBuckets];
    }

    private bool Contains(CacheEntry entry) => entry.Index < _ring.Count && _ring[entry.Index] == entry;

    /// <summary>
    /// Evicts entries until the table is within its limits. It uses the CLOCK algorithm, which removes entries that haven't been read since
    /// the previous sweep.
    /// </summary>
    private void Evict(CacheEntry spared)
    {
        // Concurrent readers keep setting reference bits, so ignore the bits after one full sweep to guarantee progress.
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
