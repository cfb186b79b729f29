using System.Runtime.CompilerServices;
using RedisLib.Resp;

namespace RedisLib.Caching.Hybrid;

/// <summary>The entries that all instances share, each a hash on the topology.</summary>
internal sealed class EntryStore(IRedisConnection connection, string instanceName, TimeProvider clock)
{
    /// <summary>The expected id of a write that replaces any entry.</summary>
    public const string AnyId = "*";

    /// <summary>A repeated write finds its own id, and succeeds again.</summary>
    private const string ReplaceScript = $"""
        local id = redis.call('HGET', KEYS[1], 'id') or ''
        if ARGV[1] ~= '{AnyId}' and id ~= ARGV[1] and id ~= ARGV[2] then return 0 end
        redis.call('HSET', KEYS[1], 'id', ARGV[2], 'kind', ARGV[3], 'tags', ARGV[4], 'data', ARGV[5])
        redis.call('PEXPIRE', KEYS[1], ARGV[6])
        return 1
        """;

    /// <summary>The near cache returns the same list until the key changes, so a parsed entry lives as long as its copy there.</summary>
    private readonly ConditionalWeakTable<IReadOnlyList<RespValue>, Entry> _parsed = [];

    /// <summary>Reads an entry through the near cache.</summary>
    public async ValueTask<Entry> ReadNearAsync(string key, CancellationToken token)
    {
        var fields = (await connection.ReadFieldsAsync(KeyOf(key), Entry.Fields, token).ConfigureAwait(false)).Values;
        if (!_parsed.TryGetValue(fields, out var entry))
        {
            entry = Entry.Read(fields);
            entry.ReadAt = clock.GetTimestamp();
            _parsed.TryAdd(fields, entry);
        }

        return entry;
    }

    /// <summary>Reads an entry at the server.</summary>
    public async ValueTask<Entry> ReadAsync(string key, CancellationToken token)
    {
        var reply = await connection.QueryAsync(RedisCommand.Create("HMGET", [KeyOf(key), .. Entry.Fields]), token).ConfigureAwait(false);
        return Entry.Read(reply.AsArray());
    }

    /// <summary>Stores an entry if the key still has the expected one, and returns whether it had. A life of zero removes it.</summary>
    public async Task<bool> ReplaceAsync(string key, string expectedId, Entry entry, TimeSpan life, CancellationToken token)
    {
        var milliseconds = (long)Math.Ceiling(life.TotalMilliseconds);
        var tags = TagVersion.Format(entry.Tags);
        var replace = RedisCommand.Create(
            "EVAL", ReplaceScript, 1, KeyOf(key), expectedId, entry.Id, entry.Kind, tags, entry.Data, milliseconds);
        return (await connection.ExecuteRepeatableAsync(replace, token).ConfigureAwait(false)).AsBoolean();
    }

    public Task RemoveAsync(string key, CancellationToken token) =>
        connection.ExecuteRepeatableAsync(RedisCommand.Create("UNLINK", KeyOf(key)), token);

    private string KeyOf(string key) => string.Concat(instanceName, "hybrid:", key);
}
