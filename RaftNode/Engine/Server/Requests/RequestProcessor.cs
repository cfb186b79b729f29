using System.Text;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Memory;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Reads requests from clients and passes them to the dispatcher, unless the client is suspended.</summary>
internal sealed class RequestProcessor(ServerCore server, Dispatcher dispatcher, IRaftGate? raft)
{
    private readonly Dispatcher _dispatcher = dispatcher;
    private readonly IRaftGate? _raft = raft;
    private readonly TracedRequests _traced = new(dispatcher, server.Propagation, server.Held);
    private readonly CommandMeter _meter = server.Meter;
    private readonly KeyTracking _tracking = server.Tracking;
    private readonly OutputBuffers _outputs = server.Outputs;
    private readonly ServerSettings _settings = server.Settings;
    private readonly ServerStatistics _statistics = server.Statistics;
    private readonly HandshakeFailureLogger _handshakeFailures = new(server.Log, "port");

    /// <summary>Reads and executes a client's available requests.</summary>
    /// <returns><see langword="false"/> if the connection should be closed.</returns>
    public bool Receive(Session session)
    {
        if (session.ClosesAfterReply)
        {
            // No more requests are read from this client, so close the connection unless output is still pending.
            return session.IsPending || session.IsWriteBlocked || session.IsHeld;
        }

        var buffer = session.Reader.GetBuffer().Span;
        var count = session.Socket.Receive(buffer);
        if (count <= 0)
        {
            return count < 0 || TryDrain(session);
        }

        if (session.Reader.ReceivedBytesInAll == 0 && TlsSocket.IsHandshakeStart(buffer[..count]))
        {
            // Reject a TLS ClientHello. Otherwise it would be parsed as an incomplete command, and both sides would wait forever.
            _handshakeFailures.Add(session.Socket.RemoteAddress, "TLS clients must connect to tls-port", server.State.Now);
            _outputs.Fail(_outputs.GetWriter(session), "ERR this port does not use TLS, connect to tls-port instead"u8);
            _outputs.CloseAfterReply(session);
            return true;
        }

        session.Reader.Advance(count);
        server.ReadTestClock();
        session.ActiveAt = server.State.Now;
        _statistics.InputBytes += count;
        _statistics.Reads++;
        if (session.Holds.HasFlag(Hold.Output) && session.StreamedReply is null && !IsOutputFull(session))
        {
            server.Holds.Release(session, Hold.Output);
        }

        if (session.CanExecute)
        {
            KeyPrefetch.Run(session.Reader.Ahead, server.Databases[session.Database].Keys);
        }

        _meter.BeginBatch();
        Serve(session);
        return session.Reader.UnreadBytes + (session.Transaction?.Bytes ?? 0) <= _settings.MaxQueryBytes || RejectOverLimit(session);
    }

    /// <summary>Returns whether a client's requests must wait until the client has read its replies.</summary>
    /// <remarks>
    /// Some clients send a whole pipeline before they read. To avoid a deadlock, the server keeps receiving from them and buffers whichever
    /// is smaller: their requests or their replies. Subscribers have an output buffer limit instead.
    /// </remarks>
    private bool IsOutputFull(Session session) =>
        session.OutputBytes is > MemoryBudget.MinClientBytes and var bytes && session.Class == ClientClass.Normal
        && (bytes > server.Budget.PipelineBytes
            || (bytes > session.Reader.UnreadBytes && bytes > server.Budget.ClientBytes(server.Sessions.Count)));

    /// <summary>Executes the buffered requests of clients that have been resumed.</summary>
    public void ServeReleased()
    {
        while (server.Holds.TryTakeReleased(out var session))
        {
            _meter.BeginBatch();
            Serve(session);
            if (session.IsHalfClosed)
            {
                CloseWhenDrained(session);
            }

            if (!session.Watched.HasFlag(Readiness.Read))
            {
                // Mark the client as pending even if it has no reply, so that the server resumes reading from its socket.
                _outputs.MarkPending(session);
            }
        }
    }

    /// <summary>
    /// Returns whether to keep a half-closed connection open because replies are still outstanding. A blocked client doesn't get its reply.
    /// </summary>
    private bool TryDrain(Session session)
    {
        if (session.Holds.HasFlag(Hold.Output))
        {
            // The client's remaining requests run after it has read its replies.
            session.IsHalfClosed = true;
            return true;
        }

        if (_raft is null || WaitsForKey(session))
        {
            return false;
        }

        // A client can be resumed by Raft and reach end of stream in the same iteration. It is then no longer waiting but has no reply yet.
        if (server.Holds.IsResuming(session))
        {
            session.IsHalfClosed = true;
            return true;
        }

        if (!(session.IsPending || session.IsHeld || session.Holds.HasFlag(Hold.Raft) || _raft.HasPendingReplies(session)))
        {
            return false;
        }

        session.IsHalfClosed = true;
        CloseWhenDrained(session);
        return true;
    }

    private bool WaitsForKey(Session session) => session.Blocked is not null || _raft?.MayBlock(session) == true;

    private void CloseWhenDrained(Session session)
    {
        if (session.Holds.HasFlag(Hold.Output))
        {
            return;
        }

        if (WaitsForKey(session))
        {
            // Close the connection instead of blocking. The client might be gone, and an element popped for it would be lost.
            session.IsKilled = true;
            _outputs.MarkPending(session);
        }
        else if (!session.IsWaiting && _raft?.HasPendingReplies(session) == true)
        {
            _raft.AwaitReplies(session);
        }
        else if (!session.IsWaiting)
        {
            _outputs.CloseAfterReply(session);
        }
    }

    private void Serve(Session session)
    {
        try
        {
            while (session.CanExecute && TryRead(session, out var request))
            {
                if (request.Count == 0)
                {
                    continue;
                }

                if (session.Span is null)
                {
                    _dispatcher.Execute(session, request, _outputs.ReplyTo(session));
                }
                else
                {
                    _traced.Execute(session, request, _outputs.ReplyTo(session));
                }

                if (_tracking.IsEnabled)
                {
                    _tracking.EndRequest(session);
                }

                if (!session.IsWaiting)
                {
                    session.CommandEnded();
                }

                if (IsOutputFull(session))
                {
                    ClientHolds.Hold(session, Hold.Output);
                }
            }
        }
        catch (RespProtocolException malformed)
        {
            server.Log.MalformedRequest(malformed.Message, ClientFormatter.Describe(session));
            _raft?.AbandonReplies(session);
            _outputs.Fail(_outputs.GetWriter(session), Encoding.UTF8.GetBytes("ERR " + malformed.Problem));
            _outputs.CloseAfterReply(session);
        }

        // Release the buffer so that the next client reuses it while it is still in the CPU cache.
        session.Reader.Release();
    }

    /// <summary>
    /// Reads the next request. The size limits are updated first, because a preceding AUTH or CONFIG SET can change them.
    /// </summary>
    private bool TryRead(Session session, out RespRequest request)
    {
        session.Reader.Limits = session.IsAuthenticated || server.Users.IsOpen
            ? _settings.RequestLimits
            : RequestLimits.Unauthenticated;
        return session.Reader.TryRead(out request);
    }

    private bool RejectOverLimit(Session session)
    {
        server.Log.QueryBufferExceeded(ClientFormatter.Describe(session), session.Reader.UnreadBytes + (session.Transaction?.Bytes ?? 0));
        _statistics.QueryBufferDisconnections++;
        return false;
    }
}
