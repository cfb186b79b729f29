using System.Diagnostics;
using RedisLib.Resp;

namespace RedisLib.Telemetry;

/// <summary>
/// Names the trace of the next request to a server that goes on with it: the protocol itself has no place for that. RaftNode takes it and
/// says so in its reply to HELLO, so no other server is ever sent it.
/// </summary>
internal static class TraceCommand
{
    private const string Name = "RAFT.TRACE";
    private const string Module = "raftnode";

    /// <summary>Whether a server takes the command.</summary>
    /// <param name="hello">The server's reply to HELLO 3.</param>
    public static bool IsTakenBy(RespValue hello) =>
        hello.Type == RespType.Map
        && hello.AsMap().TryGetValue("modules", out var modules)
        && modules.Type == RespType.Array
        && modules.AsArray()
            .Any(module => module.Type == RespType.Map && module.AsMap().TryGetValue("name", out var name) && name.ToString() == Module);

    /// <summary>The command for a request within a span.</summary>
    public static RedisCommand Of(Activity span) => RedisCommand.Create(Name, span.Id!);
}
