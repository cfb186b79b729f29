using ApiService.Clients;
using RedisLib;

namespace ApiService.Cache;

/// <summary>The response to a cache read or write.</summary>
/// <param name="Mode">The mode of the topology that served the request, such as <c>sentinel</c>.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value of the key.</param>
/// <param name="ServedBy">The node that served the request.</param>
/// <param name="Master">The primary that owns the key.</param>
/// <param name="Replica">A replica that can serve the key, or null if there is none.</param>
/// <param name="Client">The client library used, <c>RedisLib</c> or <c>StackExchange</c>.</param>
internal sealed record CacheAnswer(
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

    public static CacheAnswer From(IRedisConnection redis, string key, ReadOnlyMemory<byte> value, in WriteResult write) =>
        new(ModeNames.Of(redis.Mode), key, value, write.ServedBy, write.Master, write.Replica, redis.ClientName());
}
