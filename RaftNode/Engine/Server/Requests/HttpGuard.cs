using System.Text;
using Microsoft.Extensions.Logging;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>
/// Closes connections that speak HTTP. Any web page can have a browser send <c>POST / HTTP/1.1</c>, <c>Host: ...</c> and a body to this
/// port, and the lines of the body would be commands. No client has a command of either name.
/// </summary>
internal sealed class HttpGuard(Outputs outputs, StoreState state, ILogger log)
{
    /// <summary>A page can have it happen as often as it likes, and must not fill the disk by it.</summary>
    private const long MillisecondsBetweenLines = 60_000;

    private long? _loggedAt;

    /// <summary>Closes the client of a request that no command is there for, if it is one of HTTP. Nothing behind it is executed.</summary>
    /// <returns>Whether the request was HTTP.</returns>
    public bool TryClose(Session session, in RespRequest request)
    {
        if (!Ascii.EqualsIgnoreCase(request[0], "POST"u8) && !Ascii.EqualsIgnoreCase(request[0], "Host:"u8))
        {
            return false;
        }

        if (_loggedAt is not { } loggedAt || state.Now - loggedAt > MillisecondsBetweenLines)
        {
            _loggedAt = state.Now;
            log.HttpRefused(ClientText.NameOf(session), Encoding.ASCII.GetString(request[0]));
        }

        session.IsKilled = true;
        outputs.MarkPending(session);
        return true;
    }
}
