using RedisLib.Resp;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>Converts StackExchange.Redis results to <see cref="RespValue"/> instances.</summary>
internal static class StackExchangeReplies
{
    public static RespValue Convert(RedisResult reply) => reply switch
    {
        { IsNull: true } => RespValue.Null,
        { Resp2Type: ResultType.Array } => RespValue.Aggregate(RespType.Array, [.. ((RedisResult[])reply!).Select(Convert)]),
        { Resp2Type: ResultType.Integer } => RespValue.Integer((long)reply),
        { Resp2Type: ResultType.SimpleString } => RespValue.SimpleString((string)reply!),
        _ => RespValue.BulkString((byte[])reply!),
    };
}
