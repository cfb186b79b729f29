namespace RedisLib.Caching.Hybrid;

/// <summary>
/// The tags of the hybrid cache. A tag is a key with a random version, and an entry is valid while its tags have the versions that it
/// names. A version never comes back, so a tag that is removed, evicted or expired ends its entries on all shards, without a clock.
/// </summary>
internal sealed class TagStore(IRedisConnection connection, string instanceName)
{
    /// <summary>The framework's tag that every entry has.</summary>
    private const string Wildcard = "*";

    private const string VersionField = "version";

    private const string KeepScript = $"""
        redis.call('HSETNX', KEYS[1], '{VersionField}', ARGV[1])
        if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
        return redis.call('HGET', KEYS[1], '{VersionField}')
        """;

    private static readonly string[] Fields = [VersionField];

    /// <summary>A cheap read that shows whether Redis responds.</summary>
    public RedisCommand ReadWildcard => ReadVersion(KeyOf(Wildcard));

    public string KeyOf(string tag) => $"{instanceName}hybrid-tag:{tag}";

    /// <summary>The keys of an entry's tags, the wildcard included.</summary>
    public string[] KeysOf(IEnumerable<string>? tags) => [.. (tags ?? []).Append(Wildcard).Select(KeyOf).Distinct()];

    /// <summary>The key of the tag that all <see cref="PrivateEntries"/> of a key have. Each replacement and removal removes it.</summary>
    public string PrivateKeyOf(string key) => $"{instanceName}hybrid-private:{key}";

    /// <summary>Returns the present versions, and makes the tags last for the given time at least.</summary>
    public Task<TagVersion[]> KeepAsync(string[] keys, TimeSpan time, CancellationToken token) =>
        Task.WhenAll(keys.Select(key => KeepAsync(key, (long)time.TotalMilliseconds, token)));

    public async ValueTask<bool> AreCurrentAsync(TagVersion[] tags, bool mayBeLocal, CancellationToken token)
    {
        foreach (var (key, version) in tags)
        {
            var current = mayBeLocal
                ? (await connection.ReadFieldsAsync(key, Fields, token).ConfigureAwait(false)).Values[0]
                : await connection.QueryAsync(ReadVersion(key), token).ConfigureAwait(false);
            if (current.IsNull || !current.AsBytes().AsSpan().SequenceEqual(version))
            {
                return false;
            }
        }

        return true;
    }

    public Task RemoveAsync(string key, CancellationToken token) =>
        connection.ExecuteRepeatableAsync(RedisCommand.Create("UNLINK", key), token);

    private static RedisCommand ReadVersion(string key) => RedisCommand.Create("HGET", key, VersionField);

    private async Task<TagVersion> KeepAsync(string key, long milliseconds, CancellationToken token)
    {
        var replies = await Task.WhenAll(
            connection.QueryAsync(ReadVersion(key), token).AsTask(),
            connection.QueryAsync(RedisCommand.Create("PTTL", key), token).AsTask()).ConfigureAwait(false);
        if (!replies[0].IsNull && replies[1].AsInt64() >= milliseconds)
        {
            return new(key, replies[0].AsBytes());
        }

        // A new expiry drops the tag from all near caches. Twice the time makes that rare.
        var keep = RedisCommand.Create("EVAL", KeepScript, 1, key, Entry.NewId(), 2 * milliseconds);
        return new(key, (await connection.ExecuteRepeatableAsync(keep, token).ConfigureAwait(false)).AsBytes());
    }
}
