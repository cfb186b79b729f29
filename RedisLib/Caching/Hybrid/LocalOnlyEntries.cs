using Microsoft.Extensions.Caching.Memory;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Stores local-only entries (those written with <c>DisableDistributedCacheWrite</c>) in the app's memory cache. Changes from other
/// instances invalidate them through tags in Redis. While Redis is down, entries are served without that check.
/// </summary>
internal sealed class LocalOnlyEntries(IMemoryCache memory, TagStore tags, CircuitBreaker server)
{
    private readonly Lock _lock = new();
    private readonly LocalTags _localTags = new();

    /// <summary>Gets whether this cache has ever used a local-only entry. Most apps don't, so they can skip the lookup.</summary>
    public bool IsUsed { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Captures the current state of a key and its tags. Call this before computing the value.</summary>
    public Snapshot TakeSnapshot(string key, string[] tagKeys, TimeSpan tagTtl)
    {
        string[] keys = [.. tagKeys, tags.GetPerKeyTag(key)];
        LocalTag[] local;
        lock (_lock)
        {
            IsUsed = true;
            local = Array.ConvertAll(keys, _localTags.Get);
        }

        return new(keys, local[..^1], local[^1], server.StartAsync(() => tags.EnsureAsync(keys, tagTtl, CancellationToken.None)));
    }

    /// <summary>Returns the entry for a key, or null if it is missing or has been invalidated.</summary>
    public async ValueTask<Entry?> FindAsync(string key, bool mayBeLocal, CancellationToken token)
    {
        if (!IsUsed || memory.Get<Stored>((this, key)) is not { } stored)
        {
            return null;
        }

        if (!stored.Snapshot.HasRemovedTag && (server.IsServerDown
            || await server.WaitAsync(IsCurrentAsync(stored.Snapshot, mayBeLocal), token).ConfigureAwait(false) is not (true, false)))
        {
            return stored.Entry;
        }

        lock (_lock)
        {
            // Remove the invalidated entry so that it isn't served again during an outage.
            if (ReferenceEquals(memory.Get((this, key)), stored))
            {
                memory.Remove((this, key));
            }
        }

        return null;
    }

    /// <summary>Stores a computed entry, unless this process has set or removed the key since the snapshot was taken.</summary>
    public bool TrySet(string key, Entry entry, Snapshot snapshot, EntryPolicy policy)
    {
        lock (_lock)
        {
            if (snapshot.Key.IsRemoved)
            {
                return false;
            }

            Set(key, entry, snapshot, policy);
            return true;
        }
    }

    public void Set(string key, Entry entry, Snapshot snapshot, EntryPolicy policy)
    {
        lock (_lock)
        {
            Remove(key);
            if (policy.WritesLocal)
            {
                memory.Set((this, key), new Stored(entry, snapshot), new MemoryCacheEntryOptions
                {
                    AbsoluteExpirationRelativeToNow = policy.LocalExpiration,
                    SlidingExpiration = policy.Sliding > TimeSpan.Zero ? policy.Sliding : null,
                    Size = policy.LocalSize ?? entry.Data.Length,
                });
            }
        }
    }

    /// <summary>Removes a key's entry from this process and discards the results of any in-progress computations for the key.</summary>
    public void Remove(string key)
    {
        if (IsUsed)
        {
            lock (_lock)
            {
                _localTags.Remove(tags.GetPerKeyTag(key));
                memory.Remove((this, key));
            }
        }
    }

    /// <summary>Invalidates all entries in this process that have the given tag.</summary>
    public void RemoveTag(string tagKey)
    {
        lock (_lock)
        {
            _localTags.Remove(tagKey);
        }
    }

    private async ValueTask<bool> IsCurrentAsync(Snapshot snapshot, bool mayBeLocal)
    {
        if (await snapshot.Versions.ConfigureAwait(false) is (true, var versions))
        {
            return await tags.AreCurrentAsync(versions, mayBeLocal, CancellationToken.None).ConfigureAwait(false);
        }

        // The entry was stored without tag versions, so it may have missed changes. Invalidate it once Redis accepts tags again.
        await tags.EnsureAsync(snapshot.TagKeys, Claim.Lease, CancellationToken.None).ConfigureAwait(false);
        return false;
    }

    /// <summary>The state of a key and its tags before a value is computed.</summary>
    /// <param name="TagKeys">The Redis keys of the tags, including the per-key tag that is removed whenever the key changes.</param>
    /// <param name="Tags">The in-process state of the tags.</param>
    /// <param name="Key">The in-process tag that is removed whenever this process changes the key.</param>
    /// <param name="Versions">The tag versions in Redis. The result is empty if they couldn't be read.</param>
    internal sealed record Snapshot(string[] TagKeys, LocalTag[] Tags, LocalTag Key, Task<Lookup<TagVersion[]>> Versions)
    {
        public bool HasRemovedTag => Array.Exists(Tags, static tag => tag.IsRemoved);
    }

    private sealed record Stored(Entry Entry, Snapshot Snapshot);
}
