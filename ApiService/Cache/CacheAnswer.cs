using ApiService.Clients;
using RedisLib;

namespace ApiService.Cache;

/// <summary>The answer to reads and writes; <see cref="CacheResult"/> writes it.</summary>
/// <param name="Mode">The mode that served it, such as <c>sentinel</c>.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The key's value.</param>
/// <param name="ServedBy">The node that answered.</param>
/// <param name="Master">The master of the key.</param>
/// <param name="Replica">A replica that may serve the key, or null.</param>
/// <param name="Client">The client library that served it, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal readonly record struct CacheAnswer(
    string Mode,
    string Key,
    ReadOnlyMemory<byte> Value,
    RedisEndpoint ServedBy,
    RedisEndpoint? Master,
    RedisEndpoint? Replica,
    string Client)
{
    public static CacheAnswer From(IRedisConnection redis, string key, in ReadResult read) =>
        new(ModeNames.Of(redis.Mode), key, read.Value, read.ServedBy, read.Master, read.Replica, redis.ClientName());

    public static CacheAnswer From(IRedisConnection redis, CacheEntry entry, in WriteResult write) =>
        new(ModeNames.Of(redis.Mode), entry.Key, entry.Value, write.ServedBy, write.Master, write.Replica, redis.ClientName());
}
