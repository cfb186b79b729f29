using RaftNode.Network;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Requests;

/// <summary>Sends pending output to clients, updates their poller registrations and closes their connections.</summary>
internal sealed class ClientSockets(ServerCore server, Action<Session> forget)
{
    /// <summary>
    /// The maximum number of request bytes to buffer for a suspended client that doesn't hold a pipeline permit. Without a limit, a fast
    /// client could exhaust the server's memory.
    /// </summary>
    private const int MaxWaitingBytes = 1 << 20;

    /// <summary>
    /// The maximum number of bytes to send to one client at a time. Without a limit, a client that reads a large reply quickly would stall
    /// all other clients.
    /// </summary>
    private const int MaxSendBytes = 1 << 20;

    private readonly OutputBuffers _outputs = server.Outputs;
    private readonly ServerStatistics _statistics = server.Statistics;
    private readonly StoreState _state = server.State;

    /// <summary>Sends each client the output of the current event loop iteration in one batch.</summary>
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
            GrantPermits();
        }
    }

    /// <summary>Sends as much of a client's output as the socket accepts. The rest is sent when the socket becomes writable.</summary>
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
            session.StreamedReply?.WriteChunk();
        }

        var end = session.SentBytes + session.SendableBytes;
        var stop = end - session.SentBytes > MaxSendBytes ? session.SentBytes + MaxSendBytes : end;
        while (session.SentBytes < end)
        {
            var sent = session.SentBytes < stop ? session.Socket.Send(output.Written.Span[session.SentBytes..stop]) : 0;
            if (sent < 0)
            {
                Close(session);
                return;
            }

            session.SentBytes += sent;
            session.TotalSentBytes += sent;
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

        if (session.StreamedReply is not null)
        {
            // Send the next chunk when the socket is reported as writable, so that other clients are served in between.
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

    /// <summary>Updates the events that the poller watches for on a client's socket, if they have changed.</summary>
    public void Watch(Session session)
    {
        var reads = session.ClosesAfterReply || session.IsHalfClosed || (session.Holds != Hold.None && IsFull(session))
            ? Readiness.None
            : Readiness.Read;
        var wanted = session.IsWriteBlocked ? reads | Readiness.Write : reads;
        if (wanted != session.Watched)
        {
            session.Watched = wanted;
            server.Poller.Watch(session.Socket, session.Token, wanted);
        }
    }

    /// <summary>Disconnects a client whose output buffer has exceeded the soft limit for too long.</summary>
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

    /// <summary>Returns whether the server should stop reading from a suspended client because its buffers are full.</summary>
    private bool IsFull(Session session)
    {
        var isOverShare = session.Reader.UnreadBytes > Math.Min(MaxWaitingBytes, server.Budget.ClientBytes(server.Sessions.Count));
        if (session.Holds != Hold.Output)
        {
            return isOverShare;
        }

        if (session.StreamedReply is not null || session.OutputBytes > server.Budget.PipelineBytes)
        {
            return true;
        }

        // Try to keep reading, because the client might not read any replies until it has sent its whole pipeline.
        return isOverShare && !(session.IsWriteBlocked && server.Pipelines.TryAcquire(session));
    }

    private void GrantPermits()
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
        server.Log.OutputBufferExceeded(ClientFormatter.Describe(session), session.OutputBytes);
        _statistics.OutputBufferDisconnections++;
        Close(session);
    }

    /// <summary>
    /// Compacts the output buffer after more than half of it has been sent, which keeps the cost of copying below the cost of sending.
    /// </summary>
    private static void DropSent(Session session)
    {
        if (session.SentBytes > session.OutputBytes && session.StreamedReply is null)
        {
            session.Output!.Drop(session.SentBytes);
            session.SentBytes = 0;
        }
    }
}
