using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Resp;

namespace RedisLib.Caching;

/// <summary>
/// Implements <see cref="IDistributedCache"/> on Redis. Each entry is a hash with <c>absexp</c>, <c>sldexp</c>, and <c>data</c> fields,
/// which is compatible with Microsoft.Extensions.Caching.StackExchangeRedis.
/// </summary>
/// <remarks>
/// Only the key's TTL determines when an entry expires. <c>absexp</c> is unreliable for this purpose because it depends on the writer's
/// clock, and Microsoft's implementation doesn't convert it to UTC.
/// </remarks>
/// <param name="connection">The Redis connection.</param>
/// <param name="instanceName">The key prefix.</param>
/// <param name="clock">The clock used to convert absolute expirations to TTLs.</param>
internal sealed class RedisDistributedCache(IRedisConnection connection, string instanceName, TimeProvider clock) : IBufferDistributedCache
{
    private const string AbsoluteField = "absexp";
    private const string SlidingField = "sldexp";
    private const string DataField = "data";

    /// <summary>The Lua script that extends an entry's TTL, unless an entry with other expirations has replaced it.</summary>
    private const string RenewScript = $"""
        local entry = redis.call('HMGET', KEYS[1], '{AbsoluteField}', '{SlidingField}')
        if (entry[1] or '-1') == ARGV[1] and entry[2] == ARGV[2] and redis.call('PTTL', KEYS[1]) < tonumber(ARGV[3]) then
          redis.call('PEXPIRE', KEYS[1], ARGV[3])
        end
        """;

    /// <summary>
    /// The error texts that indicate that the server lacks <c>EVAL</c>, or that the user can't run the script or one of its commands.
    /// </summary>
    private static readonly string[] ScriptDenials = ["ERR unknown command", "permissions to run", "can't run this command"];

    private static readonly string[] Fields = [AbsoluteField, SlidingField, DataField];

    /// <summary>
    /// The duration above which a renewal is assumed to have waited for a failover. The entry may have been replaced in the meantime, so
    /// its expiration is read again and its TTL is corrected if necessary.
    /// </summary>
    private static readonly TimeSpan SlowRenewalThreshold = TimeSpan.FromMilliseconds(100);

    private readonly bool _hasNearCache = connection.NearCacheStatistics is not null;
    private readonly BackgroundRenewals _renewals = new();

    /// <summary>Whether the server or the ACL user doesn't allow <c>EVAL</c>.</summary>
    private volatile bool _lacksScripts;

    /// <summary>Whether the server is older than Redis 7 and doesn't support <c>PEXPIRE ... GT</c>.</summary>
    private volatile bool _lacksExpiryOptions;

    /// <summary>Returns whether the cache has a fallback for a command that the server has rejected.</summary>
    public static bool HasFallback(RedisCommand command, RedisServerException error) => command.Name == "EVAL"
        ? Array.Exists(ScriptDenials, text => error.ServerMessage.Contains(text, StringComparison.Ordinal))
        : IsUnsupportedOptionError(error);

    public byte[]? Get(string key) => GetAsync(key).GetAwaiter().GetResult();

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        await ReadAsync(key, token).ConfigureAwait(false) is { IsNull: false } data ? CopyIfShared(data.AsBytes()) : null;

    public bool TryGet(string key, IBufferWriter<byte> destination) => TryGetAsync(key, destination).AsTask().GetAwaiter().GetResult();

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var data = await ReadAsync(key, token).ConfigureAwait(false);
        if (data.IsNull)
        {
            return false;
        }

        destination.Write(data.AsBytes());
        return true;
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) =>
        SetAsync(key, value, options).GetAwaiter().GetResult();

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return SetAsync(key, new ReadOnlySequence<byte>(value), options, token).AsTask();
    }

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) =>
        SetAsync(key, value, options).AsTask().GetAwaiter().GetResult();

    public async ValueTask SetAsync(
        string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var redisKey = RedisKey(key);
        var now = clock.GetUtcNow();
        var expiration = CacheExpiration.FromOptions(options, now);

        // Delete the old entry first so that the new entry doesn't inherit its TTL.
        var remove = RedisCommand.Create("UNLINK", redisKey);
        var store = RedisCommand.Create(
            "HSET", redisKey, AbsoluteField, expiration.AbsoluteTicks, SlidingField, expiration.SlidingTicks, DataField, value);
        RedisCommand[] commands = expiration.RemainingMilliseconds(now) is { } milliseconds
            ? [remove, store, RedisCommand.Create("PEXPIRE", redisKey, milliseconds)]
            : [remove, store];
        await connection.ExecuteTransactionAsync(commands, isRepeatable: true, token).ConfigureAwait(false);
    }

    public void Refresh(string key) => RefreshAsync(key).GetAwaiter().GetResult();

    public async Task RefreshAsync(string key, CancellationToken token = default)
    {
        var redisKey = RedisKey(key);
        var expiration = await ReadExpirationAsync(redisKey, token).ConfigureAwait(false);
        try
        {
            await RenewAsync(redisKey, expiration, token).ConfigureAwait(false);
        }
        catch (RedisUnavailableException failure) when (failure is { MayHaveBeenApplied: true, IsUnconfirmed: false })
        {
            // The master failed before it replied. The renewal is idempotent, so retry it.
            await RenewAsync(redisKey, expiration, token).ConfigureAwait(false);
        }
    }

    public void Remove(string key) => RemoveAsync(key).GetAwaiter().GetResult();

    public async Task RemoveAsync(string key, CancellationToken token = default) =>
        await connection.ExecuteTransactionAsync([RedisCommand.Create("UNLINK", RedisKey(key))], isRepeatable: true, token)
            .ConfigureAwait(false);

    /// <summary>
    /// Returns whether an error indicates that the server doesn't support <c>PEXPIRE ... GT</c>. The cache then falls back to plain
    /// <c>PEXPIRE</c>.
    /// </summary>
    private static bool IsUnsupportedOptionError(RedisServerException error) =>
        error.ServerMessage.StartsWith("ERR wrong number", StringComparison.Ordinal);

    /// <summary>
    /// Returns an array that the caller can safely modify. The data is copied if the near cache also holds a reference to it.
    /// </summary>
    private byte[] CopyIfShared(byte[] data) => _hasNearCache ? [.. data] : data;

    private string RedisKey(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return instanceName + key;
    }

    /// <summary>
    /// Reads an entry's data and renews its sliding expiration in the background. Returns a null reply if the entry doesn't exist.
    /// </summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<RespValue> ReadAsync(string key, CancellationToken token)
    {
        var redisKey = RedisKey(key);
        var fields = (await connection.ReadFieldsAsync(redisKey, Fields, token).ConfigureAwait(false)).Values;
        var expiration = CacheExpiration.Read(fields[0], fields[1]);
        if (expiration.Sliding is not null)
        {
            _renewals.Start(
                (Cache: this, Key: redisKey, Expiration: expiration),
                static read => read.Cache.RenewAsync(read.Key, read.Expiration, CancellationToken.None));
        }

        return fields[2];
    }

    /// <summary>Renews an entry's sliding expiration. The TTL is only extended, because the reader's clock may be ahead.</summary>
    private async Task RenewAsync(string redisKey, CacheExpiration expiration, CancellationToken token)
    {
        var now = clock.GetUtcNow();
        if (expiration.Sliding is null || expiration.Absolute <= now)
        {
            return;
        }

        var remaining = expiration.RemainingMilliseconds(now)!.Value;
        if (!_lacksScripts)
        {
            var renew = RedisCommand.Create("EVAL", RenewScript, 1, redisKey, expiration.AbsoluteTicks, expiration.SlidingTicks, remaining);
            try
            {
                await connection.ExecuteAsync(renew, token).ConfigureAwait(false);
                return;
            }
            catch (RedisServerException error) when (HasFallback(renew, error))
            {
                _lacksScripts = true;
            }
        }

        await RenewWithoutScriptAsync(redisKey, expiration, remaining, token).ConfigureAwait(false);
    }

    /// <summary>Extends a TTL with <c>PEXPIRE</c>. If the entry has just been replaced, the new entry can live too long.</summary>
    private async Task RenewWithoutScriptAsync(string redisKey, CacheExpiration expiration, long remaining, CancellationToken token)
    {
        var start = clock.GetTimestamp();
        try
        {
            await ExtendTtlAsync(redisKey, remaining, token).ConfigureAwait(false);
        }
        catch (RedisServerException error) when (IsUnsupportedOptionError(error))
        {
            _lacksExpiryOptions = true;
            await ExtendTtlAsync(redisKey, remaining, token).ConfigureAwait(false);
        }

        if (clock.GetElapsedTime(start) > SlowRenewalThreshold
            && await ReadExpirationAsync(redisKey, token).ConfigureAwait(false) is var current
            && current != expiration
            && current.RemainingMilliseconds(clock.GetUtcNow()) is { } milliseconds)
        {
            await connection.ExecuteAsync(RedisCommand.Create("PEXPIRE", redisKey, milliseconds), token).ConfigureAwait(false);
        }
    }

    private ValueTask<RespValue> ExtendTtlAsync(string redisKey, long milliseconds, CancellationToken token) => _lacksExpiryOptions
        ? connection.ExecuteAsync(RedisCommand.Create("PEXPIRE", redisKey, milliseconds), token)
        : connection.ExecuteAsync(RedisCommand.Create("PEXPIRE", redisKey, milliseconds, "GT"), token);

    private async ValueTask<CacheExpiration> ReadExpirationAsync(string redisKey, CancellationToken token)
    {
        var reply = await connection.QueryAsync(RedisCommand.Create("HMGET", redisKey, AbsoluteField, SlidingField), token)
            .ConfigureAwait(false);
        return CacheExpiration.Read(reply.AsArray()[0], reply.AsArray()[1]);
    }
}
