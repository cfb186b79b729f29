using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>The computation of a missing value: one caller of each instance asks for the claim, and one instance gets it.</summary>
internal sealed partial class RedisHybridCache
{
    /// <summary>
    /// The computations of other instances that a caller waits for, before it computes for itself. Claims are not fair, and a value
    /// that is never stored would keep a caller waiting for ever.
    /// </summary>
    private const int MaxAwaitedClaims = 3;

    /// <summary>The pause between two looks at another instance's claim: short beside a computation that is worth caching.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    private readonly SharedCalls<(string Key, HybridCacheEntryFlags Flags)> _calls = new();

    private async Task<T> CreateAsync<TState, T>(
        string key,
        TState state,
        Func<TState, CancellationToken, ValueTask<T>> factory,
        EntryPolicy policy,
        string[] tagKeys,
        CancellationToken token)
    {
        var (value, entry) = await _calls.RunAsync(
            (key, policy.Flags), shared => ComputeAsync(key, () => factory(state, shared), policy, tagKeys, shared), token)
            .ConfigureAwait(false);

        // Each caller gets its own copy of a mutable value.
        return entry is not null && _serializers.Read<T>(entry) is (true, var copy) ? copy : value;
    }

    private async Task<(T Value, Entry? Entry)> ComputeAsync<T>(
        string key, Func<ValueTask<T>> factory, EntryPolicy policy, string[] tagKeys, CancellationToken token)
    {
        var claim = new Claim(_entries, key, _clock);
        await using var releasing = claim.ConfigureAwait(false);
        var own = _private.Find(key);
        TagVersion[]? sharedTags = null;
        TagVersion[]? privateTags = null;
        try
        {
            if (await FindOrClaimAsync<T>(key, policy, claim, token).ConfigureAwait(false) is { } found)
            {
                return found;
            }

            // The versions are from before the computation, so the removal of a tag during it ends the value.
            sharedTags = claim.IsTaken ? await _tags.KeepAsync(tagKeys, policy.TagLife, token).ConfigureAwait(false) : null;
            privateTags = policy.WritesPrivate ? await KeepPrivateTagsAsync(key, tagKeys, policy, token).ConfigureAwait(false) : null;
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        var value = await factory().ConfigureAwait(false);
        var entry = _serializers.Write(value);
        if (entry is null || !Accepts(entry))
        {
            return (value, entry);
        }

        if (privateTags is not null)
        {
            _private.Replace(key, own, entry.With(privateTags, policy.Sliding), policy.LocalExpiration);
        }

        try
        {
            if (sharedTags is not null)
            {
                await claim.FulfilAsync(entry.With(sharedTags, policy.Sliding), policy.Expiration).ConfigureAwait(false);
            }
        }
        catch (RedisException failure)
        {
            HybridCacheLog.Bypassed(_logger, _topology, failure.Message);
        }

        return (value, entry);
    }

    /// <summary>Returns the value that another caller has computed, or null when this one has to, with the claim or without.</summary>
    private async Task<(T Value, Entry? Entry)?> FindOrClaimAsync<T>(string key, EntryPolicy policy, Claim claim, CancellationToken token)
    {
        if (policy.ReadsPrivate && _private.Find(key) is { } own
            && await ValueAsync<T>(own, mayBeLocal: false, token).ConfigureAwait(false) is (true, var ownValue))
        {
            return (ownValue, own);
        }

        if (policy.WritesShared && !policy.ReadsShared)
        {
            await Task.WhenAll(claim.TryTakeAsync(EntryStore.AnyId), RemovePrivateAsync(key, token)).ConfigureAwait(false);
        }

        var awaited = new HashSet<string>();
        while (policy.ReadsShared && awaited.Count <= MaxAwaitedClaims)
        {
            var entry = await _entries.ReadAsync(key, token).ConfigureAwait(false);
            if (entry.IsClaim)
            {
                awaited.Add(entry.Id);
                await Task.Delay(LookInterval, _clock, token).ConfigureAwait(false);
            }
            else if (await ValueAsync<T>(entry, mayBeLocal: false, token).ConfigureAwait(false) is (true, var value))
            {
                return (value, entry);
            }
            else if (!policy.WritesShared || await claim.TryTakeAsync(entry.Id).ConfigureAwait(false))
            {
                break;
            }
        }

        return null;
    }
}
