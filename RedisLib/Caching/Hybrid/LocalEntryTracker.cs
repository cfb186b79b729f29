using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Internal;

namespace RedisLib.Caching.Hybrid;

/// <summary>Tracks which shared entries this instance has read or written and therefore considers locally cached.</summary>
/// <remarks>
/// For an immutable value that this instance wrote, the original object is also kept, because it may have state that serialization loses.
/// Tracking an entry doesn't make it valid. Validity is always checked against Redis or the near cache.
/// </remarks>
internal sealed class LocalEntryTracker(ISystemClock? clock) : IDisposable
{
    /// <summary>
    /// The size limit for tracked keys, in bytes (about 50,000 keys). Keys have their own limit so that reads can't evict original objects.
    /// </summary>
    private const long MaxKeyBytes = 16 * 1024 * 1024;

    /// <summary>
    /// The size limit for original objects, in bytes, measured by their serialized size. It equals the default near cache size.
    /// </summary>
    private const long MaxOriginalBytes = 64 * 1024 * 1024;

    /// <summary>The approximate overhead of a tracked entry, in bytes, excluding its key and value.</summary>
    private const int RecordBytes = 256;

    private readonly MemoryCache _keys = new(new MemoryCacheOptions { SizeLimit = MaxKeyBytes, Clock = clock });
    private readonly MemoryCache _originals = new(new MemoryCacheOptions { SizeLimit = MaxOriginalBytes, Clock = clock });
    private readonly Lock _lock = new();

    public bool Contains(string key) => _keys.TryGetValue(key, out _) || GetOriginal(key) is not null;

    public Original? GetOriginal(string key) => _originals.Get<Original>(key);

    /// <summary>Records that an entry was read. If this instance wrote the entry, its original object is attached to it.</summary>
    public void RecordRead(string key, Entry entry, EntryPolicy policy)
    {
        if (policy.ReadsLocal && GetOriginal(key) is { } original && original.EntryId == entry.Id)
        {
            entry.SharedValue ??= original.Value;
        }
        else if (entry.HasValue && policy.WritesLocal && !_keys.TryGetValue(key, out _))
        {
            _keys.Set(key, key, CreateOptions(key, policy, valueBytes: 0));
        }
    }

    /// <summary>Records a write like <see cref="RecordWrite"/>, unless a newer original object has replaced the expected one.</summary>
    public void RecordWriteIfUnchanged(string key, Original? expected, Entry entry, EntryPolicy policy)
    {
        lock (_lock)
        {
            if (GetOriginal(key) is not { } current || ReferenceEquals(current, expected))
            {
                RecordWrite(key, entry, policy);
            }
        }
    }

    /// <summary>
    /// Records that an entry is being written. Call this before the write so that the first reader finds the original object.
    /// </summary>
    public void RecordWrite(string key, Entry entry, EntryPolicy policy)
    {
        if (!policy.WritesLocal)
        {
            return;
        }

        // Strings lose nothing in serialization, so there is no need to keep the original object.
        if (entry.SharedValue is null or StrongBox<string>)
        {
            _keys.Set(key, key, CreateOptions(key, policy, valueBytes: 0));
            return;
        }

        lock (_lock)
        {
            _originals.Set(key, new Original(entry.Id, entry.SharedValue), CreateOptions(key, policy, entry.Data.Length));
        }
    }

    public void Remove(string key)
    {
        _keys.Remove(key);
        _originals.Remove(key);
    }

    public void Dispose()
    {
        _keys.Dispose();
        _originals.Dispose();
    }

    private static MemoryCacheEntryOptions CreateOptions(string key, EntryPolicy policy, int valueBytes) => new()
    {
        AbsoluteExpirationRelativeToNow = policy.LocalExpiration,
        Size = RecordBytes + (key.Length * sizeof(char)) + valueBytes,
    };

    /// <summary>The original object (<see cref="Entry.SharedValue"/>) of an entry that this instance wrote.</summary>
    internal sealed record Original(string EntryId, object Value);
}
