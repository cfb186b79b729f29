using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>Computes missing values. One caller per app instance tries to acquire the claim, and only one instance gets it.</summary>
internal partial class RedisHybridCache
{
    /// <summary>
    /// The maximum number of other instances' computations to wait for before computing the value locally. Claims are not fair, so a value
    /// that is never stored could otherwise starve a caller.
    /// </summary>
    private const int MaxAwaitedClaims = 3;

    /// <summary>
    /// The polling interval while another instance holds the claim. It is short compared to any computation worth caching.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly SingleFlight<(string Key, HybridCacheEntryFlags Flags, bool IsOffline)> _calls = new();

    private async Task<T> CreateAsync<TState, T>(
        Request request, TState state, Func<TState, CancellationToken, ValueTask<T>> factory, CancellationToken token)
    {
        var (value, entry) = await _calls.RunAsync(
            (request.Key, request.Policy.Flags, request.Policy.IsOffline),
            shared => ComputeAsync(request, () => factory(state, shared), shared),
            token).ConfigureAwait(false);

        // Each caller gets its own copy of a mutable value.
        return entry is not null && _serializers.Read<T>(entry) is (true, var copy) ? copy : value;
    }

    private async Task<(T Value, Entry? Entry)> ComputeAsync<T>(Request request, Func<ValueTask<T>> factory, CancellationToken token)
    {
        var (key, tagKeys, policy, context) = request;
        var claim = new Claim(_entries, key, _clock);
        await using var releasing = claim.ConfigureAwait(false);
        var original = _tracker.GetOriginal(key);
        var isRefresh = policy.WritesShared && !policy.ReadsShared;
        TagVersion[]? versions = null;
        try
        {
            if (await FindOrClaimAsync<T>(key, policy, claim, token).ConfigureAwait(false) is { } found)
            {
                return found;
            }

            // Read the tag versions before computing, so that removing a tag during the computation invalidates the value.
            if (claim.IsAcquired)
            {
                versions = await _tags.EnsureAsync(tagKeys, policy.TagTtl, token).ConfigureAwait(false);
            }
            else if (isRefresh)
            {
                // A refresh takes no claim, so that the old value stays readable. Use the per-key tag to detect concurrent changes.
                await RemoveLocalOnlyAsync(key, token).ConfigureAwait(false);
                versions = await _tags.EnsureAsync([.. tagKeys, _tags.GetPerKeyTag(key)], policy.TagTtl, token).ConfigureAwait(false);
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        // A factory that takes a context can still switch to a local-only entry, so it needs a snapshot too.
        var snapshot = policy.WritesLocalOnly || context is not null ? _localOnly.TakeSnapshot(key, tagKeys, policy.TagTtl) : null;
        if (snapshot is not null && await _circuitBreaker.WaitAsync(snapshot.Versions, token).ConfigureAwait(false) is (true, var taken)
            && !policy.WritesShared)
        {
            versions = taken;
        }

        var value = await factory().ConfigureAwait(false);
        var chosen = context?.ApplyTo(policy) ?? policy;
        var entry = _serializers.Write(value, chosen);
        if (entry is null || !IsCacheable(entry, chosen))
        {
            return (value, entry);
        }

        var outlivesTags = chosen.TagTtl > policy.TagTtl;
        if (chosen.WritesLocalOnly && _localOnly.TrySet(key, entry, snapshot!, chosen))
        {
            _tracker.Remove(key);
            if (outlivesTags)
            {
                _ = _circuitBreaker.StartAsync(() => _tags.EnsureAsync(snapshot!.TagKeys, chosen.TagTtl, CancellationToken.None));
            }
        }
        else if (chosen.WritesShared && versions is not null)
        {
            _tracker.RecordWriteIfUnchanged(key, original, entry, chosen);
            await ShareAsync(request with { Policy = chosen }, entry, versions, claim, outlivesTags).ConfigureAwait(false);
        }

        return (value, entry);
    }

    /// <summary>Stores a computed value in Redis, unless its key or one of its tags has changed since the computation started.</summary>
    private async Task ShareAsync(Request request, Entry entry, TagVersion[] versions, Claim claim, bool outlivesTags)
    {
        var (key, tagKeys, policy, _) = request;
        try
        {
            if (outlivesTags)
            {
                await _tags.EnsureAsync(tagKeys, policy.TagTtl, CancellationToken.None).ConfigureAwait(false);
            }

            // If no claim is held yet, check the tags twice: before claiming, to avoid overwriting a newer value, and after, to
            // detect changes made in between.
            if (claim.IsAcquired || (await AreCurrentAsync().ConfigureAwait(false)
                && await claim.TryAcquireAsync(EntryStore.AnyId).ConfigureAwait(false)
                && await AreCurrentAsync().ConfigureAwait(false)))
            {
                await claim.CompleteAsync(entry.With(versions[..tagKeys.Length], policy.Sliding), policy.Expiration).ConfigureAwait(false);
                DropBypassedLocalEntry(key, policy);
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        ValueTask<bool> AreCurrentAsync() => _tags.AreCurrentAsync(versions, mayBeLocal: false, CancellationToken.None);
    }

    /// <summary>
    /// Returns a value that another caller computed, or null if this caller must compute it. The claim may or may not be held in that case.
    /// </summary>
    private async Task<(T Value, Entry? Entry)?> FindOrClaimAsync<T>(string key, EntryPolicy policy, Claim claim, CancellationToken token)
    {
        if (policy.ReadsLocal && await _localOnly.FindAsync(key, mayBeLocal: false, token).ConfigureAwait(false) is { } own
            && _serializers.Read<T>(own) is (true, var ownValue))
        {
            return (ownValue, own);
        }

        if (!policy.ReadsShared)
        {
            return await ReadHeldAsync(key, policy, () => ReadSharedAsync<T>(key, policy, token), token).ConfigureAwait(false)
                is { Lookup: (true, var heldValue), Entry: var held } ? (heldValue, held) : null;
        }

        var awaited = new HashSet<string>();
        while (awaited.Count <= MaxAwaitedClaims)
        {
            var (lookup, entry) = await ReadSharedAsync<T>(key, policy, token).ConfigureAwait(false);
            if (entry.IsClaim)
            {
                awaited.Add(entry.Id);
                await Task.Delay(PollInterval, _clock, token).ConfigureAwait(false);
            }
            else if (lookup.IsFound)
            {
                return (lookup.Value, entry);
            }
            else if (!policy.WritesShared || await claim.TryAcquireAsync(entry.Id).ConfigureAwait(false))
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Describes a call that missed the cache.</summary>
    private sealed record Request(string Key, string[] TagKeys, EntryPolicy Policy, FactoryContext? Context);
}
