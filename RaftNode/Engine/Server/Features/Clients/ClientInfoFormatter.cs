using System.Globalization;
using System.Text;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Clients;

/// <summary>Formats a client's entry for CLIENT LIST and CLIENT INFO. See https://redis.io/docs/latest/commands/client-list/</summary>
/// <param name="server">The server that owns the client's subscriptions and tracking state.</param>
internal sealed class ClientInfoFormatter(ServerContext server)
{
    private const int CrLfLength = 2;

    /// <summary>Returns the CLIENT LIST line for a client.</summary>
    /// <param name="session">The client to describe.</param>
    /// <param name="context">The currently executing command, or null if there is none.</param>
    public string Format(Session session, CommandContext? context)
    {
        var now = server.State.Now;
        var input = session.Reader.BufferBytes;

        // The running request is still in the input buffer, whereas a blocked request has been copied out of the buffer.
        var running = session == context?.Client ? context.Request.Bytes : 0;
        var waiting = session.Blocked?.Request.Bytes ?? 0;
        var unread = session.Reader.UnreadBytes + (session == context?.Client ? GetEncodedLength(context.Request) : 0);
        var output = session.Output?.BufferBytes ?? 0;
        var queued = session.Transaction?.Bytes ?? 0;
        var (channels, patterns, shardChannels) = server.Services.Publisher.GetCounts(session);
        var tracking = server.Tracking.Find(session);
        var options = session.GetState<ClientOptions>();
        return $"id={session.Id} addr={session.Socket.RemoteAddress} laddr={session.Socket.LocalAddress} fd={session.Socket.Descriptor}"
            + $" name={session.Name} age={ToSeconds(now - session.ConnectedAt)} idle={ToSeconds(now - session.ActiveAt)} "
            + $"flags={GetFlags(session, tracking)}"
            + $" db={session.Database} sub={channels} psub={patterns}"
            + $" ssub={shardChannels} multi={session.Transaction?.Requests.Count ?? -1}"
            + $" qbuf={unread} qbuf-free={Math.Max(0, input - unread)} argv-mem={running + waiting} multi-mem={queued}"
            + $" rbs={output} rbp={session.OutputBytes} obl={session.OutputBytes - session.QueuedBytes} "
            + $"oll={(session.QueuedBytes > 0 ? 1 : 0)}"
            + $" omem={session.QueuedBytes + session.StreamBytes} tot-mem={input + output + queued + waiting + session.StreamBytes}"
            + $" events={GetEvents(session)} cmd={session.LastCommand} user={AclText.ToDisplayString(session.User.Name)}"
            + $" redir={tracking?.Options.Redirect ?? -1} "
            + $"resp={(session.Version == RespVersion.Resp3 ? 3 : 2)}"
            + $" lib-name={options.LibraryName} lib-ver={options.LibraryVersion} capa={options.Capabilities}";
    }

    /// <summary>Returns the size of a request in bytes when it is encoded as a RESP array.</summary>
    private static long GetEncodedLength(in RespRequest request)
    {
        var headers = GetHeaderLength(request.Count);
        for (var i = 0; i < request.Count; i++)
        {
            headers += GetHeaderLength(request[i].Length) + CrLfLength;
        }

        return request.Bytes + headers;
    }

    /// <summary>Returns the length of a RESP header, which consists of a type byte, a decimal number and CRLF.</summary>
    private static int GetHeaderLength(int number) => 1 + number.ToString(CultureInfo.InvariantCulture).Length + CrLfLength;

    private static long ToSeconds(long milliseconds) => Math.Max(0, milliseconds) / 1000;

    public static string GetFlags(Session session, TrackingClient? tracking)
    {
        var flags = new StringBuilder();
        Add(session.IsMonitor, 'O');
        Add(session.IsReplica, 'S');
        Add(session.IsMaster, 'M');
        Add(session.SubscriptionCount > 0, 'P');
        Add(session.Transaction is not null, 'x');
        Add(session.Blocked is not null || session.Holds.HasFlag(Hold.Paused), 'b');
        Add(tracking is not null, 't');
        Add(tracking is { IsRedirectBroken: true }, 'R');
        Add(tracking is { Options.IsBroadcast: true }, 'B');
        Add(session.GetState<KeyWatch>().IsBroken, 'd');
        Add(session.ClosesAfterReply, 'c');
        Add(session.IsKilled, 'A');
        Add(session.Socket.IsUnix, 'U');
        Add(session.GetState<ClientOptions>().IsNoEvict, 'e');
        Add(session.IsNoTouch, 'T');
        return flags.Length > 0 ? flags.ToString() : "N";

        void Add(bool isSet, char flag)
        {
            if (isSet)
            {
                flags.Append(flag);
            }
        }
    }

    private static string GetEvents(Session session) =>
        (session.Watched.HasFlag(Readiness.Read) ? "r" : "") + (session.Watched.HasFlag(Readiness.Write) ? "w" : "");
}
