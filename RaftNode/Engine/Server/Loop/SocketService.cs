using RaftNode.Network;
using RaftNode.Server.Features;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Loop;

/// <summary>Handles the readiness events of sockets.</summary>
internal sealed class SocketService(ServerContext server, Acceptor acceptor)
{
    private readonly ReplySender _replySender = new(server);

    /// <summary>Accepts connections, sends pending output or executes requests, depending on the socket and its readiness.</summary>
    /// <param name="token">The poller token of the socket or listener.</param>
    /// <param name="readiness">The operations that the socket is ready for.</param>
    public void Serve(int token, Readiness readiness)
    {
        if (token >= SessionTable.FirstListenerToken)
        {
            acceptor.Accept(token);
            return;
        }

        if (token >= IRaftService.FirstToken)
        {
            server.Services.Raft.Serve(token, readiness);
            return;
        }

        if (server.Sessions[token] is not { } session)
        {
            return;
        }

        if (session.MasterLink is { } link)
        {
            link(readiness);
            return;
        }

        if ((readiness & Readiness.Write) != Readiness.None)
        {
            _replySender.SendTo(session);
        }

        if ((readiness & Readiness.Read) == Readiness.None || session.IsClosed)
        {
            return;
        }

        if (server.Services.Requests.Receive(session))
        {
            server.Services.Sockets.Watch(session);
        }
        else
        {
            server.Services.Sockets.Close(session);
        }
    }
}
