using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>The limits for requests before the client has given the password.</summary>
internal static class RequestLimits
{
    /// <summary>An unauthenticated client can send no more than AUTH and HELLO need.</summary>
    public static RespLimits BeforePassword { get; } =
        new() { MaxAggregateItems = 10, MaxBulkBytes = 16384, ExcessName = "unauthenticated" };
}
