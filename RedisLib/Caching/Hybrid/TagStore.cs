namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Stores hybrid cache tags in Redis. Each tag is a key that holds a random version, and an entry is valid while all its tags still have
/// the versions that it recorded.
/// </summary>
/// <remarks>
/// Versions are never reused. Removing, evicting, or expiring a tag therefore invalidates its entries on all shards without relying on
/// clocks.
/// </remarks>
internal sealed class TagStore(IRedisConnection connection, string instanceName)
{
    /// <summary>The HybridCache wildcard tag, which implicitly applies to every entry.</summary>
    private const string Wildcard = "*";

    private const string VersionField = "version";

    private const string EnsureScript = $"""
        redis.call('HSETNX', KEYS[1], '{VersionField}', ARGV[1])
        if redis.call('PTTL', KEYS[1]) < tonumber(ARGV[2]) then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
        return redis.call('HGET', KEYS[1], '{VersionField}')
        """;

    private static readonly string[] Fields = [VersionField];

    /// <summary>Gets an inexpensive read command that is used to check whether Redis is responding.</summary>
    public RedisCommand ReadWildcard => ReadVersion(GetKey(Wildcard));

    public string GetKey(string tag) => $"{instanceName}hybrid-tag:{tag}";

    /// <summary>Returns the Redis keys for an entry's tags, including the wildcard tag.</summary>
    public string[] GetKeys(IEnumerable<string>? tags) => [.. (tags ?? []).Append(Wildcard).Select(GetKey).Distinct()];

    /// <summary>
    /// Returns the Redis key of the per-key tag that all <see cref="LocalOnlyEntries"/> for a cache key share. Setting or removing the
    /// shared entry removes this tag.
    /// </summary>
    public string GetPerKeyTag(string key) => $"{instanceName}hybrid-private:{key}";

    /// <summary>
    /// Returns the current tag versions, creating the tags or extending their TTL so that they last at least the given time.
    /// </summary>
    public Task<TagVersion[]> EnsureAsync(string[] keys, TimeSpan time, CancellationToken token) =>
        Task.WhenAll(keys.Select(key => EnsureAsync(key, (long)time.TotalMilliseconds, token)));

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

    private async Task<TagVersion> EnsureAsync(string key, long milliseconds, CancellationToken token)
    {
        var replies = await Task.WhenAll(
            connection.QueryAsync(ReadVersion(key), token).AsTask(),
            connection.QueryAsync(RedisCommand.Create("PTTL", key), token).AsTask()).ConfigureAwait(false);
        if (!replies[0].IsNull && replies[1].AsInt64() >= milliseconds)
        {
            return new(key, replies[0].AsBytes());
        }

        // Changing the TTL invalidates the tag in every near cache, so double the TTL to make that rare.
        var keep = RedisCommand.Create("EVAL", EnsureScript, 1, key, Entry.NewId(), 2 * milliseconds);
        return new(key, (await connection.ExecuteRepeatableAsync(keep, token).ConfigureAwait(false)).AsBytes());
    }
}
