namespace RedisLib.Caching.Hybrid;

/// <summary>Looks up cached values, checking local-only entries first, then the near cache, and then Redis.</summary>
internal partial class RedisHybridCache
{
    /// <summary>
    /// Looks up a valid value. Completes synchronously if the policy allows local reads, the entry and its tags are in memory, and the
    /// entry hasn't expired locally.
    /// </summary>
    private ValueTask<Lookup<T>> FindAsync<T>(string key, EntryPolicy policy, CancellationToken token) =>
        policy.ReadsShared && !(policy.ReadsLocal && _localOnly.IsUsed)
            ? FindSharedAsync<T>(key, policy, token)
            : FindLocalFirstAsync<T>(key, policy, token);

    private async ValueTask<Lookup<T>> FindLocalFirstAsync<T>(string key, EntryPolicy policy, CancellationToken token)
    {
        if (policy.ReadsLocal && await _localOnly.FindAsync(key, mayBeLocal: true, token).ConfigureAwait(false) is { } own
            && _serializers.Read<T>(own) is { IsFound: true } found)
        {
            return found;
        }

        return policy.ReadsShared
            ? await FindSharedAsync<T>(key, policy, token).ConfigureAwait(false)
            : await FindHeldAsync<T>(key, policy, token).ConfigureAwait(false);
    }

    private ValueTask<Lookup<T>> FindHeldAsync<T>(string key, EntryPolicy policy, CancellationToken token) =>
        ReadHeldAsync(key, policy, () => FindSharedAsync<T>(key, policy, token), token);

    /// <summary>
    /// Reads a shared entry for a call that is restricted to the local cache, but only if this instance has the key cached locally.
    /// </summary>
    private async ValueTask<TResult?> ReadHeldAsync<TResult>(
        string key, EntryPolicy policy, Func<ValueTask<TResult>> read, CancellationToken token)
    {
        if (!policy.ReadsLocal || policy.IsOffline || !_tracker.Contains(key))
        {
            return default;
        }

        if (policy.WritesShared)
        {
            return await read().ConfigureAwait(false);
        }

        return _circuitBreaker.IsServerDown ? default : (await _circuitBreaker.WaitAsync(read(), token).ConfigureAwait(false)).Value;
    }

    private async ValueTask<Lookup<T>> FindSharedAsync<T>(string key, EntryPolicy policy, CancellationToken token)
    {
        var copy = policy.ReadsNear ? await _entries.ReadNearAsync(key, token).ConfigureAwait(false) : null;
        if (copy is { IsHeld: false })
        {
            _tracker.RecordRead(key, copy, policy);
            copy.IsHeld = true;
        }

        if (copy is not null && _clock.GetElapsedTime(copy.ReadAt) < policy.LocalExpiration)
        {
            _entries.RenewIfDue(key, copy);
            return await GetValueAsync<T>(copy, mayBeLocal: true, token).ConfigureAwait(false);
        }

        var (lookup, entry) = await ReadSharedAsync<T>(key, policy, token).ConfigureAwait(false);
        _entries.RenewIfDue(key, entry);
        if (lookup.IsFound && copy?.Id == entry.Id)
        {
            copy.ReadAt = _clock.GetTimestamp();
        }

        return lookup;
    }

    /// <summary>Reads an entry and its tags from Redis, bypassing the near cache.</summary>
    private async ValueTask<(Lookup<T> Lookup, Entry Entry)> ReadSharedAsync<T>(string key, EntryPolicy policy, CancellationToken token)
    {
        var entry = await _entries.ReadAsync(key, token).ConfigureAwait(false);
        _tracker.RecordRead(key, entry, policy);
        var lookup = await GetValueAsync<T>(entry, mayBeLocal: false, token).ConfigureAwait(false);
        if (lookup.IsFound)
        {
            DropBypassedLocalEntry(key, policy);
        }

        return (lookup, entry);
    }

    /// <summary>
    /// Returns the entry's value if its tags are still current. The reads don't need to be atomic, because a tag version that is current
    /// now was also current when the entry was read.
    /// </summary>
    private async ValueTask<Lookup<T>> GetValueAsync<T>(Entry entry, bool mayBeLocal, CancellationToken token) =>
        entry.HasValue && await _tags.AreCurrentAsync(entry.Tags, mayBeLocal, token).ConfigureAwait(false)
            ? _serializers.Read<T>(entry)
            : default;

    /// <summary>
    /// Removes the local-only entry when a call writes to the local cache without reading it, so that the shared entry takes its place.
    /// </summary>
    private void DropBypassedLocalEntry(string key, EntryPolicy policy)
    {
        if (policy.WritesLocal && !policy.ReadsLocal)
        {
            _localOnly.Remove(key);
        }
    }
}
