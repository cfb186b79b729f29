using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>The computation of a missing value: one caller of each instance asks for the claim, and one instance gets it.</summary>
internal partial class RedisHybridCache
{
    /// <summary>
    /// The computations of other instances that a caller waits for, before it computes for itself. Claims are not fair, and a value
    /// that is never stored would keep a caller waiting for ever.
    /// </summary>
    private const int MaxAwaitedClaims = 3;

    /// <summary>The pause between two looks at another instance's claim: short beside a computation that is worth caching.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    private readonly SharedCalls<(string Key, HybridCacheEntryFlags Flags, bool IsOffline)> _calls = new();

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
        var original = _held.OriginalOf(key);
        var isRefresh = policy.WritesShared && !policy.ReadsShared;
        TagVersion[]? versions = null;
        try
        {
            if (await FindOrClaimAsync<T>(key, policy, claim, token).ConfigureAwait(false) is { } found)
            {
                return found;
            }

            // The versions are from before the computation, so the removal of a tag during it invalidates the value.
            if (claim.IsTaken)
            {
                versions = await _tags.KeepAsync(tagKeys, policy.TagLife, token).ConfigureAwait(false);
            }
            else if (isRefresh)
            {
                // The old value stays readable during a refresh, so the key's own tag detects changes in place of a claim.
                await RemovePrivateAsync(key, token).ConfigureAwait(false);
                versions = await _tags.KeepAsync([.. tagKeys, _tags.PrivateKeyOf(key)], policy.TagLife, token).ConfigureAwait(false);
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        // A factory with a context can still choose either kind of entry.
        var snapshot = policy.WritesPrivate || context is not null ? _private.TakeSnapshot(key, tagKeys, policy.TagLife) : null;
        if (snapshot is not null && await _optional.WaitAsync(snapshot.Versions, token).ConfigureAwait(false) is (true, var taken)
            && !policy.WritesShared)
        {
            versions = taken;
        }

        var value = await factory().ConfigureAwait(false);
        var chosen = context?.ApplyTo(policy) ?? policy;
        var entry = _serializers.Write(value, chosen);
        if (entry is null || !Accepts(entry, chosen))
        {
            return (value, entry);
        }

        var outlivesTags = chosen.TagLife > policy.TagLife;
        if (chosen.WritesPrivate && _private.TrySet(key, entry, snapshot!, chosen))
        {
            _held.Remove(key);
            if (outlivesTags)
            {
                _ = _optional.StartAsync(() => _tags.KeepAsync(snapshot!.TagKeys, chosen.TagLife, CancellationToken.None));
            }
        }
        else if (chosen.WritesShared && versions is not null)
        {
            _held.NoteWriteIfUnchanged(key, original, entry, chosen);
            await ShareAsync(request with { Policy = chosen }, entry, versions, claim, outlivesTags).ConfigureAwait(false);
        }

        return (value, entry);
    }

    /// <summary>Stores a computed value in Redis, unless its key or one of its tags has changed since the computation began.</summary>
    private async Task ShareAsync(Request request, Entry entry, TagVersion[] versions, Claim claim, bool outlivesTags)
    {
        var (key, tagKeys, policy, _) = request;
        try
        {
            if (outlivesTags)
            {
                await _tags.KeepAsync(tagKeys, policy.TagLife, CancellationToken.None).ConfigureAwait(false);
            }

            // Without an earlier claim, the first check protects a newer value, and the second covers the time until the claim.
            if (claim.IsTaken || (await AreCurrentAsync().ConfigureAwait(false)
                && await claim.TryTakeAsync(EntryStore.AnyId).ConfigureAwait(false)
                && await AreCurrentAsync().ConfigureAwait(false)))
            {
                await claim.FulfilAsync(entry.With(versions[..tagKeys.Length], policy.Sliding), policy.Expiration).ConfigureAwait(false);
                DropBypassedPrivateEntry(key, policy);
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        ValueTask<bool> AreCurrentAsync() => _tags.AreCurrentAsync(versions, mayBeLocal: false, CancellationToken.None);
    }

    /// <summary>Returns the value that another caller has computed, or null when this one has to, with the claim or without.</summary>
    private async Task<(T Value, Entry? Entry)?> FindOrClaimAsync<T>(string key, EntryPolicy policy, Claim claim, CancellationToken token)
    {
        if (policy.ReadsLocal && await _private.FindAsync(key, mayBeLocal: false, token).ConfigureAwait(false) is { } own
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
                await Task.Delay(LookInterval, _clock, token).ConfigureAwait(false);
            }
            else if (lookup.IsFound)
            {
                return (lookup.Value, entry);
            }
            else if (!policy.WritesShared || await claim.TryTakeAsync(entry.Id).ConfigureAwait(false))
            {
                break;
            }
        }

        return null;
    }

    /// <summary>A call that has missed the cache.</summary>
    private sealed record Request(string Key, string[] TagKeys, EntryPolicy Policy, FactoryContext? Context);
}
