using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>
/// Detects replies that indicate that a command is unavailable, either because the server doesn't recognize it (it may be renamed or
/// disabled) or because an ACL denies it.
/// </summary>
internal static class UnavailableCommand
{
    /// <summary>Returns whether the reply is an <c>ERR unknown command</c> or <c>NOPERM</c> error.</summary>
    public static bool Matches(RespValue reply) => IsUnknown(reply) || reply is { IsError: true, ErrorCode: "NOPERM" };

    public static bool IsUnknown(RespValue reply) =>
        reply.IsError && reply.AsString().StartsWith("ERR unknown command", StringComparison.OrdinalIgnoreCase);
}
