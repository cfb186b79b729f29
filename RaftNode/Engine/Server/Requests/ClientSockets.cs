using RaftNode.Network;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Requests;

/// <summary>Sends the pending output of clients, registers their sockets with the poller, and closes them.</summary>
internal sealed class ClientSockets(ServerCore server, Action<Session> forget)
{
    /// <summary>
    /// While its requests wait a client is heard no further than this, in bytes: all that it has to send would take the memory of a server
    /// that is only slower.
    /// </summary>
    private const int MostWaitingBytes = 1 << 20;

    /// <summary>The bytes sent to one client at a time. Without a limit, a fast reader of a long reply would stall all others.</summary>
    private const int MostSentBytes = 1 << 20;

    private readonly Outputs _outputs = server.Outputs;
    private readonly ServerStatistics _statistics = server.Statistics;
    private readonly StoreState _state = server.State;

    /// <summary>Sends every client its output of this round, in one go.</summary>
    public void SendPending()
    {
        foreach (var session in _outputs.TakePending())
        {
            if (session.IsClosed)
            {
                continue;
            }

            if (session.IsKilled)
            {
                Close(session);
            }
            else if (session.IsWriteBlocked)
            {
                CheckSoftLimit(session);
            }
            else
            {
                Send(session);
            }
        }

        if (server.Pipelines.IsInUse)
        {
            PassOnPermits();
        }
    }

    /// <summary>Sends what there is room for; the rest follows when there is more.</summary>
    public void Send(Session session)
    {
        if (session.Output is not { } output)
        {
            if (session.ClosesAfterReply)
            {
                Close(session);
            }
            else
            {
                Watch(session);
            }

            return;
        }

        if (output.IsOverflowed)
        {
            CloseForOutput(session);
            return;
        }

        if (!session.IsHeld)
        {
            session.LongReply?.TakePiece();
        }

        var end = session.SentBytes + session.SendableBytes;
        var stop = end - session.SentBytes > MostSentBytes ? session.SentBytes + MostSentBytes : end;
        while (session.SentBytes < end)
        {
            var sent = session.SentBytes < stop ? session.Socket.Send(output.Written.Span[session.SentBytes..stop]) : 0;
            if (sent < 0)
            {
                Close(session);
                return;
            }

            session.SentBytes += sent;
            session.SentBytesInAll += sent;
            session.ActiveAt = _state.Now;
            _statistics.OutputBytes += sent;
            _statistics.Writes++;
            if (sent == 0)
            {
                DropSent(session);
                session.IsWriteBlocked = true;
                Watch(session);
                CheckSoftLimit(session);
                return;
            }
        }

        session.IsWriteBlocked = false;
        if (session.IsHeld)
        {
            DropSent(session);
            Watch(session);
            return;
        }

        if (session.LongReply is not null)
        {
            // The next piece goes when the socket has room for it, and others have had their turn.
            session.IsWriteBlocked = true;
            Watch(session);
            return;
        }

        _outputs.Discard(session);
        session.OverSoftLimitSince = 0;
        if (session.ClosesAfterReply)
        {
            Close(session);
            return;
        }

        server.Holds.Release(session, Hold.Output);
        Watch(session);
    }

    /// <summary>Updates the events that the poller watches on a socket, if they have changed.</summary>
    public void Watch(Session session)
    {
        var reads = session.ClosesAfterReply || session.EndsWhenServed || (session.Holds != Hold.None && IsFull(session))
            ? Readiness.None
            : Readiness.Read;
        var wanted = session.IsWriteBlocked ? reads | Readiness.Write : reads;
        if (wanted != session.Watched)
        {
            session.Watched = wanted;
            server.Poller.Watch(session.Socket, session.Token, wanted);
        }
    }

    /// <summary>Closes a client that has had more waiting than the soft limit of its class for too long.</summary>
    public void CheckSoftLimit(Session session)
    {
        var limit = server.Settings.OutputLimits[session.Class];
        if (!limit.IsOverSoft(session.QueuedBytes))
        {
            session.OverSoftLimitSince = 0;
        }
        else if (session.OverSoftLimitSince == 0)
        {
            session.OverSoftLimitSince = _state.Now;
        }
        else if (_state.Now - session.OverSoftLimitSince > limit.SoftSeconds * 1000)
        {
            CloseForOutput(session);
        }
    }

    public void Close(Session session)
    {
        server.Blocked.Forget(session);
        forget(session);
        _outputs.Discard(session);
        server.Poller.Remove(session.Socket, session.Token);
        session.Socket.Dispose();
        server.Sessions.Close(session);
    }

    /// <summary>Whether the server stops receiving from a client whose requests are waiting.</summary>
    private bool IsFull(Session session)
    {
        var isOverShare = session.Reader.UnreadBytes > Math.Min(MostWaitingBytes, server.Budget.ClientBytes(server.Sessions.Count));
        if (session.Holds != Hold.Output)
        {
            return isOverShare;
        }

        if (session.LongReply is not null || session.OutputBytes > server.Budget.PipelineBytes)
        {
            return true;
        }

        // The client may be unable to read until it has sent its whole pipeline.
        return isOverShare && !(session.IsWriteBlocked && server.Pipelines.TryAcquire(session));
    }

    private void PassOnPermits()
    {
        while (server.Pipelines.GrantNext() is { } session)
        {
            // Reset the idle time, or the client would be disconnected as stalled as soon as it gets the permit.
            session.ActiveAt = _state.Now;
            Watch(session);
        }

        if (server.Pipelines.FindStalledHolder(_state.Now) is { } stalled)
        {
            CloseForOutput(stalled);
        }
    }

    private void CloseForOutput(Session session)
    {
        server.Log.OutputBufferExceeded(ClientText.NameOf(session), session.OutputBytes);
        _statistics.OutputBufferDisconnections++;
        Close(session);
    }

    /// <summary>Moves the unsent output to the front once it is the smaller part, so that moving costs less than sending did.</summary>
    private static void DropSent(Session session)
    {
        if (session.SentBytes > session.OutputBytes && session.LongReply is null)
        {
            session.Output!.Drop(session.SentBytes);
            session.SentBytes = 0;
        }
    }
}
