using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.OutputCaching;
using RedisLib.Resp;

namespace RedisLib.Caching;

/// <summary>
/// Stores ASP.NET Core output cache entries in Redis. Each response is a string with a TTL. Each tag is a sorted set of response keys,
/// scored by expiration time.
/// </summary>
/// <param name="connection">The Redis connection.</param>
/// <param name="instanceName">The key prefix.</param>
/// <param name="clock">The local clock.</param>
internal sealed class RedisOutputCacheStore(IRedisConnection connection, string instanceName, TimeProvider clock) : IOutputCacheBufferStore
{
    /// <summary>
    /// The number of responses to evict concurrently. The batch is large enough to keep all shards busy without starving other callers.
    /// </summary>
    private const int EvictionBatchSize = 256;

    /// <summary>The extra time that a response stays in its tags after it expires, to allow for clock skew between nodes.</summary>
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The Redis server's clock. A web server whose local clock is ahead would otherwise remove unexpired responses from their tags.
    /// </summary>
    private readonly ServerClock _serverClock = new(connection, clock);

    public async ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken) =>
        await ReadAsync(key, cancellationToken).ConfigureAwait(false) is { IsNull: false } response ? response.AsBytes() : null;

    public async ValueTask<bool> TryGetAsync(string key, PipeWriter destination, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var response = await ReadAsync(key, cancellationToken).ConfigureAwait(false);
        if (response.IsNull)
        {
            return false;
        }

        await destination.WriteAsync(response.AsBytes(), cancellationToken).ConfigureAwait(false);
        return true;
    }

    public ValueTask SetAsync(string key, byte[] value, string[]? tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(value);
        return SetAsync(key, new ReadOnlySequence<byte>(value), tags, validFor, cancellationToken);
    }

    public async ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, ReadOnlyMemory<string> tags, TimeSpan validFor, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);

        // Add the key to its tags before storing the response, so that a stored response can always be evicted by tag.
        await Task.WhenAll(tags.ToArray().Select(tag => AddToTagAsync(tag, key, validFor, cancellationToken))).ConfigureAwait(false);
        await connection.ExecuteTransactionAsync(
            [RedisCommand.Create("SET", ResponseKey(key), value, "PX", Milliseconds(validFor))],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Removes all responses that have the given tag. Their keys stay in the tag's set until they expire, so that a later eviction still
    /// finds a response that is being stored concurrently.
    /// </summary>
    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        var keys = await connection.QueryAsync(RedisCommand.Create("ZRANGE", TagKey(tag), 0, -1), cancellationToken).ConfigureAwait(false);
        foreach (var batch in keys.AsArray().Chunk(EvictionBatchSize))
        {
            await Task.WhenAll(batch.Select(key => RemoveAsync(key.AsString(), cancellationToken))).ConfigureAwait(false);
        }
    }

    private static long Milliseconds(TimeSpan time) => Math.Max(1, (long)time.TotalMilliseconds);

    private string ResponseKey(string key) => $"{instanceName}output:{key}";

    private string TagKey(string tag) => $"{instanceName}output-tag:{tag}";

    private ValueTask<RespValue> ReadAsync(string key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        return connection.QueryAsync(RedisCommand.Create("GET", ResponseKey(key)), cancellationToken);
    }

    private async Task RemoveAsync(string key, CancellationToken cancellationToken) =>
        await connection.ExecuteTransactionAsync([RedisCommand.Create("UNLINK", ResponseKey(key))], isRepeatable: true, cancellationToken)
            .ConfigureAwait(false);

    private async Task AddToTagAsync(string tag, string key, TimeSpan validFor, CancellationToken cancellationToken)
    {
        var tagKey = TagKey(tag);
        var now = await _serverClock.NowAsync(cancellationToken).ConfigureAwait(false);
        var ttl = Milliseconds(validFor + MaxClockSkew);

        // A tag must live as long as its longest-lived response. NX sets the TTL of a new tag and GT extends it. Both need Redis 7.
        await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("ZADD", tagKey, "GT", now.ToUnixTimeMilliseconds() + ttl, key),
                RedisCommand.Create("ZREMRANGEBYSCORE", tagKey, "-inf", now.ToUnixTimeMilliseconds()),
                RedisCommand.Create("PEXPIRE", tagKey, ttl, "NX"),
                RedisCommand.Create("PEXPIRE", tagKey, ttl, "GT"),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
    }
}
