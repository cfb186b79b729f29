using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Internal;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Records which shared entries count as being in this instance's local cache: those that it has written or read. For an immutable value
/// that it has written, it also keeps the original object, which may have state that serialization loses.
/// </summary>
/// <remarks>A record never proves that an entry is valid. Only Redis or the near cache does.</remarks>
internal sealed class HeldEntries(ISystemClock? clock) : IDisposable
{
    /// <summary>The size limit of the keys, enough for about 50,000. It is separate, so that reads can't evict originals.</summary>
    private const long MaxKeyBytes = 16 * 1024 * 1024;

    /// <summary>The size limit of the originals, equal to the near cache's default. An object counts with its serialized size.</summary>
    private const long MaxOriginalBytes = 64 * 1024 * 1024;

    /// <summary>The approximate size of a record without its key and object.</summary>
    private const int RecordBytes = 256;

    private readonly MemoryCache _keys = new(new MemoryCacheOptions { SizeLimit = MaxKeyBytes, Clock = clock });
    private readonly MemoryCache _originals = new(new MemoryCacheOptions { SizeLimit = MaxOriginalBytes, Clock = clock });
    private readonly Lock _lock = new();

    public bool Contains(string key) => _keys.TryGetValue(key, out _) || OriginalOf(key) is not null;

    public Original? OriginalOf(string key) => _originals.Get<Original>(key);

    /// <summary>Records a read entry, and restores its original object if this instance wrote it.</summary>
    public void NoteRead(string key, Entry entry, EntryPolicy policy)
    {
        if (policy.ReadsLocal && OriginalOf(key) is { } original && original.EntryId == entry.Id)
        {
            entry.SharedValue ??= original.Value;
        }
        else if (entry.HasValue && policy.WritesLocal && !_keys.TryGetValue(key, out _))
        {
            _keys.Set(key, key, OptionsOf(key, policy, valueBytes: 0));
        }
    }

    /// <summary>Records an entry as <see cref="NoteWrite"/> does, unless a newer original has replaced the expected one.</summary>
    public void NoteWriteIfUnchanged(string key, Original? expected, Entry entry, EntryPolicy policy)
    {
        lock (_lock)
        {
            if (OriginalOf(key) is not { } present || ReferenceEquals(present, expected))
            {
                NoteWrite(key, entry, policy);
            }
        }
    }

    /// <summary>Records an entry. Call this before writing the entry, so that its first reader already finds the original.</summary>
    public void NoteWrite(string key, Entry entry, EntryPolicy policy)
    {
        if (!policy.WritesLocal)
        {
            return;
        }

        // A string survives serialization, so the near cache's copy is enough.
        if (entry.SharedValue is null or StrongBox<string>)
        {
            _keys.Set(key, key, OptionsOf(key, policy, valueBytes: 0));
            return;
        }

        lock (_lock)
        {
            _originals.Set(key, new Original(entry.Id, entry.SharedValue), OptionsOf(key, policy, entry.Data.Length));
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

    private static MemoryCacheEntryOptions OptionsOf(string key, EntryPolicy policy, int valueBytes) => new()
    {
        AbsoluteExpirationRelativeToNow = policy.LocalExpiration,
        Size = RecordBytes + (key.Length * sizeof(char)) + valueBytes,
    };

    /// <summary>The <see cref="Entry.SharedValue"/> of an entry that this instance wrote.</summary>
    internal sealed record Original(string EntryId, object Value);
}
