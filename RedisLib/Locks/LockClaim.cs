using System.Security.Cryptography;

namespace RedisLib.Locks;

/// <summary>
/// The claim of one owner to a lock. Every lock has the key <c>{lock:NAME}</c>. A lock whose name begins with an instance name has a second
/// key within that prefix. The owner holds each key that its user may use, and so excludes all owners that hold any of them.
/// </summary>
internal sealed class LockClaim
{
    private const int OwnerBytes = 16;

    private readonly List<LockKey> _keys = [];

    public LockClaim(IRedisConnection connection, string name, TimeSpan lease, params IEnumerable<string> instanceNames)
    {
        Name = name;
        Lease = lease;
        var owner = Convert.ToHexString(RandomNumberGenerator.GetBytes(OwnerBytes));

        // All owners take the keys in one order, so that two do not hold one each.
        _keys.Add(new LockKey(connection, $"{{lock:{name}}}", owner, lease));
        var prefixes = instanceNames.Where(prefix => prefix.Length > 0 && name.StartsWith(prefix, StringComparison.Ordinal)).ToArray();
        Array.Sort(prefixes, StringComparer.Ordinal);
        foreach (var prefix in prefixes.Distinct())
        {
            _keys.Add(new LockKey(connection, $"{prefix}{{lock:{name}}}", owner, lease));
        }
    }

    public string Name { get; }

    /// <summary>The time after which the lock is free if its owner does not keep it.</summary>
    public TimeSpan Lease { get; }

    /// <summary>Whether the user may not use <c>{lock:NAME}</c>, the only key that owners without an instance name hold.</summary>
    public bool LacksCommonKey { get; private set; }

    /// <summary>Takes the lock if it is free, or taken by this owner already.</summary>
    /// <returns>A token that is greater than all before, or null when another owner has it.</returns>
    public async ValueTask<long?> TakeAsync(CancellationToken cancellationToken)
    {
        var tokens = new List<long>();
        while (tokens.Count < _keys.Count)
        {
            try
            {
                if (await _keys[tokens.Count].TakeAsync(cancellationToken).ConfigureAwait(false) is not { } token)
                {
                    break;
                }

                tokens.Add(token);
            }
            catch (RedisServerException refusal) when (IsKeyDenied(refusal))
            {
                LacksCommonKey |= tokens.Count == 0;
                _keys.RemoveAt(tokens.Count);
                if (_keys.Count == 0)
                {
                    const string Advice =
                        "A user of one prefix needs it as the instance name of its locks: AddRedisLocks(name, \"shop:\").";
                    throw new RedisServerException(refusal.Code, $"{refusal.ServerMessage}. {Advice}", refusal.Endpoint);
                }
            }
        }

        if (tokens.Count == _keys.Count && await LevelAsync(tokens, cancellationToken).ConfigureAwait(false))
        {
            return tokens.Max();
        }

        if (_keys.Count > 1)
        {
            await ReleaseAsync().ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Begins the lease anew if the lock is still this owner's.</summary>
    /// <returns>Whether it is.</returns>
    public async ValueTask<bool> KeepAsync(CancellationToken cancellationToken) =>
        !(await Task.WhenAll(_keys.Select(key => key.KeepAsync(cancellationToken))).ConfigureAwait(false)).Contains(false);

    /// <summary>Frees the lock if it is still this owner's. Where no server answers, it is free at the end of the lease.</summary>
    public Task ReleaseAsync() => _keys is [var only] ? only.ReleaseAsync() : Task.WhenAll(_keys.Select(key => key.ReleaseAsync()));

    /// <summary>Whether the lock has an owner.</summary>
    public async ValueTask<bool> IsTakenAsync(CancellationToken cancellationToken) =>
        (await Task.WhenAll(_keys.Select(key => key.IsTakenAsync(cancellationToken))).ConfigureAwait(false)).Contains(true);

    /// <summary>A denied command is NOPERM too, and is no reason to do without a key.</summary>
    public static bool IsKeyDenied(RedisServerException refusal) =>
        refusal.Code == "NOPERM" && !refusal.ServerMessage.Contains("permissions to run", StringComparison.Ordinal);

    /// <summary>Brings the counters of all keys up to the greatest token, so that the next owner of any key gets a greater one.</summary>
    /// <returns>Whether that was done before the next owner came.</returns>
    private async ValueTask<bool> LevelAsync(List<long> tokens, CancellationToken cancellationToken)
    {
        var greatest = tokens.Max();
        if (tokens.Min() == greatest)
        {
            return true;
        }

        await Task.WhenAll(_keys.Zip(tokens, (key, token) => key.SkipTokensAsync(greatest - token, cancellationToken)))
            .ConfigureAwait(false);
        return await KeepAsync(cancellationToken).ConfigureAwait(false);
    }
}
