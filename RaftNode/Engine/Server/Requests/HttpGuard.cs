using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Closes connections that send HTTP requests, to prevent cross-protocol scripting attacks.</summary>
/// <remarks>
/// Any web page can make a browser send <c>POST / HTTP/1.1</c>, <c>Host: ...</c> and a body to this port, and the lines of the body would
/// run as commands. Neither <c>POST</c> nor <c>Host:</c> is a Redis command.
/// </remarks>
internal sealed class HttpGuard(OutputBuffers outputs, StoreState state, ILogger log)
{
    /// <summary>
    /// The minimum interval between log messages, in milliseconds, so that a malicious web page can't fill the disk with them.
    /// </summary>
    private const long LogIntervalMilliseconds = 60_000;

    private long? _loggedAt;

    /// <summary>
    /// Closes the connection if an unknown command looks like an HTTP request. No later requests on the connection are executed.
    /// </summary>
    /// <returns><see langword="true"/> if the request was HTTP.</returns>
    public bool TryClose(Session session, in RespRequest request)
    {
        if (!Ascii.EqualsIgnoreCase(request[0], "POST"u8) && !Ascii.EqualsIgnoreCase(request[0], "Host:"u8))
        {
            return false;
        }

        if (_loggedAt is not { } loggedAt || state.Now - loggedAt > LogIntervalMilliseconds)
        {
            _loggedAt = state.Now;
            log.HttpRefused(ClientFormatter.Describe(session), Encoding.ASCII.GetString(request[0]));
        }

        session.IsKilled = true;
        outputs.MarkPending(session);
        return true;
    }
}
