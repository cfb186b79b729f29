using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>
/// Recognizes an unavailable command: the server does not know it, as where it was renamed or a service has left it out, or an ACL keeps it
/// from this user.
/// </summary>
internal static class WithheldCommand
{
    /// <summary>
    /// Whether a reply says so: <c>ERR unknown command 'ROLE', ...</c> or <c>NOPERM User app has no permissions to run the 'role'
    /// command</c>.
    /// </summary>
    public static bool Is(RespValue reply) => IsUnknown(reply) || reply is { IsError: true, ErrorCode: "NOPERM" };

    public static bool IsUnknown(RespValue reply) =>
        reply.IsError && reply.AsString().StartsWith("ERR unknown command", StringComparison.OrdinalIgnoreCase);
}
