using RedisLib.Resp;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>Converts StackExchange.Redis results to <see cref="RespValue"/> instances.</summary>
internal static class StackExchangeReplies
{
    /// <summary>The length of the format prefix of a RESP3 verbatim string, such as <c>txt:</c>, which the client doesn't remove.</summary>
    private const int FormatPrefixLength = 4;

    public static RespValue Convert(RedisResult reply) => reply switch
    {
        { IsNull: true } => RespValue.Null,
        { Resp3Type: ResultType.VerbatimString } => RespValue.BulkString(((byte[])reply!)[FormatPrefixLength..]),
        { Resp2Type: ResultType.Array } => RespValue.Aggregate(RespType.Array, [.. ((RedisResult[])reply!).Select(Convert)]),
        { Resp2Type: ResultType.Integer } => RespValue.Integer((long)reply),
        { Resp2Type: ResultType.SimpleString } => RespValue.SimpleString((string)reply!),
        _ => RespValue.BulkString((byte[])reply!),
    };
}
