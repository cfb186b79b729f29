using System.Security.Cryptography;

namespace RedisLib.Locks;

/// <summary>Represents one owner's claim on a distributed lock.</summary>
/// <remarks>
/// Every lock uses the key <c>{lock:NAME}</c>. A lock whose name starts with an instance name also has a key under that prefix. An owner
/// acquires all of these keys that its ACL user can access, so two owners exclude each other if they have a key in common.
/// </remarks>
internal sealed class LockClaim
{
    private const int OwnerBytes = 16;

    /// <summary>
    /// The largest step of a fencing token. Two owners whose counters have diverged get the same token about once in this many times, and
    /// a token stays below 2^53, the limit of a JavaScript number, for 17 billion attempts.
    /// </summary>
    private const int MaxTokenStep = 1 << 20;

    private readonly List<LockKey> _keys = [];

    /// <summary>
    /// The amount by which this owner advances the token counter. A failover or a restore can lose the last increments, and with a fixed
    /// step, the next owner would then repeat a token that's in use.
    /// </summary>
    private readonly int _tokenStep = RandomNumberGenerator.GetInt32(MaxTokenStep) + 1;

    public LockClaim(IRedisConnection connection, string name, TimeSpan lease, params IEnumerable<string> instanceNames)
    {
        Name = name;
        Lease = lease;
        var owner = Convert.ToHexString(RandomNumberGenerator.GetBytes(OwnerBytes));

        // Acquire the keys in a fixed order so that two owners can't each hold one of them.
        _keys.Add(new LockKey(connection, $"{{lock:{name}}}", owner, lease));
        var prefixes = instanceNames.Where(prefix => prefix.Length > 0 && name.StartsWith(prefix, StringComparison.Ordinal)).ToArray();
        Array.Sort(prefixes, StringComparer.Ordinal);
        foreach (var prefix in prefixes.Distinct())
        {
            _keys.Add(new LockKey(connection, $"{prefix}{{lock:{name}}}", owner, lease));
        }
    }

    public string Name { get; }

    /// <summary>Gets the lease duration. The lock expires after this time unless the owner renews it.</summary>
    public TimeSpan Lease { get; }

    /// <summary>
    /// Gets whether the ACL user is denied access to <c>{lock:NAME}</c>, the only key that owners without an instance name acquire.
    /// </summary>
    public bool LacksCommonKey { get; private set; }

    /// <summary>Acquires the lock if it is free or already held by this owner.</summary>
    /// <returns>A fencing token greater than all previous tokens, or null if another owner holds the lock.</returns>
    public async ValueTask<long?> TryAcquireAsync(CancellationToken cancellationToken)
    {
        var tokens = new List<long>();
        while (tokens.Count < _keys.Count)
        {
            try
            {
                if (await _keys[tokens.Count].TryAcquireAsync(_tokenStep, cancellationToken).ConfigureAwait(false) is not { } token)
                {
                    break;
                }

                tokens.Add(token);
            }
            catch (RedisServerException error) when (IsKeyDenied(error))
            {
                LacksCommonKey |= tokens.Count == 0;
                _keys.RemoveAt(tokens.Count);
                if (_keys.Count == 0)
                {
                    const string Hint =
                        "If the user is limited to a key prefix, pass that prefix as the instance name: AddRedisLocks(name, \"shop:\").";
                    throw new RedisServerException(error.Code, $"{error.ServerMessage}. {Hint}", error.Endpoint);
                }
            }
        }

        if (tokens.Count == _keys.Count && await AlignTokensAsync(tokens, cancellationToken).ConfigureAwait(false))
        {
            return tokens.Max();
        }

        if (_keys.Count > 1)
        {
            await ReleaseAsync().ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Renews the lease if this owner still holds the lock.</summary>
    /// <returns>Whether this owner still holds the lock.</returns>
    public async ValueTask<bool> RenewAsync(CancellationToken cancellationToken) =>
        !(await Task.WhenAll(_keys.Select(key => key.RenewAsync(cancellationToken))).ConfigureAwait(false)).Contains(false);

    /// <summary>
    /// Releases the lock if this owner still holds it. If no server responds, the lock is released when the lease expires.
    /// </summary>
    public Task ReleaseAsync() => _keys is [var only] ? only.ReleaseAsync() : Task.WhenAll(_keys.Select(key => key.ReleaseAsync()));

    /// <summary>Returns whether any owner holds the lock.</summary>
    public async ValueTask<bool> IsHeldAsync(CancellationToken cancellationToken) =>
        (await Task.WhenAll(_keys.Select(key => key.IsHeldAsync(cancellationToken))).ConfigureAwait(false)).Contains(true);

    /// <summary>
    /// Returns whether an error means that the user is denied access to a key. A denied command also returns <c>NOPERM</c> but is not a
    /// reason to skip the key.
    /// </summary>
    public static bool IsKeyDenied(RedisServerException error) =>
        error.Code == "NOPERM" && !error.ServerMessage.Contains("permissions to run", StringComparison.Ordinal);

    /// <summary>
    /// Advances the token counters of all keys to the highest token, so that the next owner of any key gets a higher token.
    /// </summary>
    /// <returns>Whether this owner still held the lock after the counters were advanced.</returns>
    private async ValueTask<bool> AlignTokensAsync(List<long> tokens, CancellationToken cancellationToken)
    {
        var greatest = tokens.Max();
        if (tokens.Min() == greatest)
        {
            return true;
        }

        await Task.WhenAll(_keys.Zip(tokens, (key, token) => key.SkipTokensAsync(greatest - token, cancellationToken)))
            .ConfigureAwait(false);
        return await RenewAsync(cancellationToken).ConfigureAwait(false);
    }
}
