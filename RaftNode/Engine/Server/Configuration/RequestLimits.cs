using RedisLib.Resp;

namespace RaftNode.Server.Configuration;

/// <summary>Defines the request size limits for unauthenticated clients.</summary>
internal static class RequestLimits
{
    /// <summary>Gets the limits for unauthenticated clients, which are just large enough for AUTH and HELLO.</summary>
    public static RespLimits Unauthenticated { get; } =
        new() { MaxAggregateItems = 10, MaxBulkBytes = 16384, ExcessName = "unauthenticated" };
}
