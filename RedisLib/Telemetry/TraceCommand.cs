using System.Diagnostics;
using RedisLib.Resp;

namespace RedisLib.Telemetry;

/// <summary>
/// Creates the <c>RAFT.TRACE</c> command, which propagates the trace context of the next request because RESP has no field for it. The
/// command is sent only to servers that identify as RaftNode in their <c>HELLO</c> reply.
/// </summary>
internal static class TraceCommand
{
    private const string Name = "RAFT.TRACE";
    private const string Module = "raftnode";

    /// <summary>Returns whether a server supports the <c>RAFT.TRACE</c> command.</summary>
    /// <param name="hello">The server's reply to <c>HELLO 3</c>.</param>
    public static bool IsSupportedBy(RespValue hello) =>
        hello.Type == RespType.Map
        && hello.AsMap().TryGetValue("modules", out var modules)
        && modules.Type == RespType.Array
        && modules.AsArray()
            .Any(module => module.Type == RespType.Map && module.AsMap().TryGetValue("name", out var name) && name.ToString() == Module);

    /// <summary>Creates the command that propagates the given activity's trace context.</summary>
    public static RedisCommand Create(Activity span) => RedisCommand.Create(Name, span.Id!);
}
