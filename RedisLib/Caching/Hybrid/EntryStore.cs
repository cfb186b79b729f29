using System.Runtime.CompilerServices;
using RedisLib.Resp;

namespace RedisLib.Caching.Hybrid;

/// <summary>Reads and writes the hybrid cache entries that all app instances share. Each entry is a Redis hash.</summary>
internal sealed class EntryStore(IRedisConnection connection, string instanceName, TimeProvider clock)
{
    /// <summary>The expected ID to pass for an unconditional write.</summary>
    public const string AnyId = "*";

    private const string KeyPrefix = "hybrid:";

    /// <summary>
    /// The Lua script that replaces an entry if it has the expected ID. A retried write finds its own ID and succeeds again.
    /// </summary>
    private const string ReplaceScript = $"""
        local id = redis.call('HGET', KEYS[1], 'id') or ''
        if ARGV[1] ~= '{AnyId}' and id ~= ARGV[1] and id ~= ARGV[2] then return 0 end
        redis.call('HSET', KEYS[1], 'id', ARGV[2], 'kind', ARGV[3], 'tags', ARGV[4], 'data', ARGV[5], 'sliding', ARGV[6], 'spare', ARGV[7])
        redis.call('PEXPIRE', KEYS[1], ARGV[8])
        return 1
        """;

    /// <summary>The Lua script that extends an entry's TTL for sliding expiration.</summary>
    /// <remarks>
    /// The <c>spare</c> field holds the lifetime that remains beyond the current TTL, so no clocks need to be compared. Once it is used up,
    /// the entry is no longer renewed.
    /// </remarks>
    private const string RenewScript = """
        local entry = redis.call('HMGET', KEYS[1], 'id', 'spare')
        if entry[1] ~= ARGV[1] then return end
        local left, spare = redis.call('PTTL', KEYS[1]), tonumber(entry[2])
        local more = math.min(spare, ARGV[2] - left)
        if more == spare then redis.call('HSET', KEYS[1], 'sliding', 0) end
        if more <= 0 then return end
        redis.call('HSET', KEYS[1], 'spare', spare - more)
        redis.call('PEXPIRE', KEYS[1], left + more)
        """;

    /// <summary>
    /// The factor by which an entry's TTL exceeds its sliding expiration. The margin lets most reads skip renewal, which would invalidate
    /// the entry in every near cache.
    /// </summary>
    private const double SlidingMargin = 1.25;

    private readonly BackgroundRenewals _renewals = new();

    /// <summary>
    /// The parsed entries, keyed by the near cache's field list. The near cache returns the same list until the key changes, so each entry
    /// is parsed only once.
    /// </summary>
    private readonly ConditionalWeakTable<IReadOnlyList<RespValue>, Entry> _parsed = [];

    /// <summary>
    /// Creates a no-op script command that tests whether the user is allowed to run scripts. It uses the empty cache key, which never holds
    /// an entry.
    /// </summary>
    public static RedisCommand ScriptProbe(string instanceName) => RedisCommand.Create("EVAL", "return 1", 1, instanceName + KeyPrefix);

    /// <summary>Reads an entry through the near cache.</summary>
    public async ValueTask<Entry> ReadNearAsync(string key, CancellationToken token)
    {
        var fields = (await connection.ReadFieldsAsync(GetKey(key), Entry.Fields, token).ConfigureAwait(false)).Values;
        if (!_parsed.TryGetValue(fields, out var entry))
        {
            entry = Entry.Read(fields);
            entry.ReadAt = clock.GetTimestamp();
            _parsed.TryAdd(fields, entry);
        }

        return entry;
    }

    /// <summary>Reads an entry from the server, bypassing the near cache.</summary>
    public async ValueTask<Entry> ReadAsync(string key, CancellationToken token)
    {
        var reply = await connection.QueryAsync(RedisCommand.Create("HMGET", [GetKey(key), .. Entry.Fields]), token).ConfigureAwait(false);
        return Entry.Read(reply.AsArray());
    }

    /// <summary>
    /// Stores an entry if the key's current entry has the expected ID, and returns whether it was stored. A TTL of zero deletes the key.
    /// </summary>
    public async Task<bool> ReplaceAsync(string key, string expectedId, Entry entry, TimeSpan ttl, CancellationToken token)
    {
        var totalMs = Milliseconds(ttl);
        var initialMs = entry.Sliding > TimeSpan.Zero ? Math.Min(totalMs, Milliseconds(entry.Sliding * SlidingMargin)) : totalMs;
        var (tags, sliding) = (TagVersion.Format(entry.Tags), (initialMs < totalMs ? entry.Sliding : TimeSpan.Zero).ToString());
        var replace = RedisCommand.Create(
            "EVAL", ReplaceScript, 1, GetKey(key), expectedId, entry.Id, entry.Kind, tags, entry.Data, sliding, totalMs - initialMs,
            initialMs);
        return (await connection.ExecuteRepeatableAsync(replace, token).ConfigureAwait(false)).AsBoolean();
    }

    public Task RemoveAsync(string key, CancellationToken token) =>
        connection.ExecuteRepeatableAsync(RedisCommand.Create("UNLINK", GetKey(key)), token);

    /// <summary>Renews an entry's sliding expiration in the background if a renewal is due.</summary>
    public void RenewIfDue(string key, Entry entry)
    {
        if (entry.Sliding > TimeSpan.Zero && clock.GetTimestamp() >= entry.RenewAt)
        {
            _renewals.Start((Store: this, Key: GetKey(key), Entry: entry), static read => read.Store.RenewAsync(read.Key, read.Entry));
        }
    }

    private static long Milliseconds(TimeSpan time) => (long)Math.Ceiling(time.TotalMilliseconds);

    private string GetKey(string key) => string.Concat(instanceName, KeyPrefix, key);

    private async Task RenewAsync(string storedKey, Entry entry)
    {
        var sentAt = clock.GetTimestamp();
        var extra = 0L;
        entry.RenewAt = long.MaxValue;
        try
        {
            // Check the TTL first, because running a script invalidates this connection's near cache entry even if nothing changes.
            var left = (await connection.QueryAsync(RedisCommand.Create("PTTL", storedKey)).ConfigureAwait(false)).AsInt64();
            extra = Math.Max(left - Milliseconds(entry.Sliding), 0);
            if (extra == 0)
            {
                var renew = RedisCommand.Create("EVAL", RenewScript, 1, storedKey, entry.Id, Milliseconds(entry.Sliding * SlidingMargin));
                await connection.ExecuteRepeatableAsync(renew, CancellationToken.None).ConfigureAwait(false);
            }
        }
        finally
        {
            entry.RenewAt = sentAt + (long)(extra / 1000.0 * clock.TimestampFrequency);
        }
    }
}
