using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.OutputCaching;
using RedisLib.Resp;

namespace RedisLib.Caching;

/// <summary>
/// Keeps ASP.NET's cached responses on a topology. A response is a string that ends by itself. A tag is a sorted set of the keys of its
/// responses, by the time at which they end.
/// </summary>
/// <param name="connection">The topology.</param>
/// <param name="instanceName">The text before each key.</param>
/// <param name="clock">The clock of this process.</param>
internal sealed class RedisOutputCacheStore(IRedisConnection connection, string instanceName, TimeProvider clock) : IOutputCacheBufferStore
{
    /// <summary>
    /// The responses that are removed at a time: enough to keep every shard busy, few enough to leave room for other callers.
    /// </summary>
    private const int EvictedAtOnce = 256;

    /// <summary>The time for which a tag knows a response longer than it lasts: more than the clocks of the nodes differ.</summary>
    private static readonly TimeSpan ClockDifference = TimeSpan.FromMinutes(1);

    /// <summary>By its own clock, a web server that is ahead would drop living responses from their tags.</summary>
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

        // Tags know a response before it is there: one that only its key finds could not be evicted.
        await Task.WhenAll(tags.ToArray().Select(tag => AddToTagAsync(tag, key, validFor, cancellationToken))).ConfigureAwait(false);
        await connection.ExecuteTransactionAsync(
            [RedisCommand.Create("SET", ResponseKey(key), value, "PX", Milliseconds(validFor))],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Removes the responses of a tag. Their keys stay in it until they would have ended: a response that is being stored at this moment
    /// has to be found by the next eviction.
    /// </summary>
    public async ValueTask EvictByTagAsync(string tag, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(tag);
        var keys = await connection.QueryAsync(RedisCommand.Create("ZRANGE", TagKey(tag), 0, -1), cancellationToken).ConfigureAwait(false);
        foreach (var some in keys.AsArray().Chunk(EvictedAtOnce))
        {
            await Task.WhenAll(some.Select(key => RemoveAsync(key.AsString(), cancellationToken))).ConfigureAwait(false);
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
        var known = Milliseconds(validFor + ClockDifference);

        // A tag lasts as long as its last response. NX is for a new one; both options need Redis 7.
        await connection.ExecuteTransactionAsync(
            [
                RedisCommand.Create("ZADD", tagKey, "GT", now.ToUnixTimeMilliseconds() + known, key),
                RedisCommand.Create("ZREMRANGEBYSCORE", tagKey, "-inf", now.ToUnixTimeMilliseconds()),
                RedisCommand.Create("PEXPIRE", tagKey, known, "NX"),
                RedisCommand.Create("PEXPIRE", tagKey, known, "GT"),
            ],
            isRepeatable: true,
            cancellationToken).ConfigureAwait(false);
    }
}
