using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>
/// The replies, and what else is pushed to clients, until the end of the round sends them. Writers are reused:
/// a client without pending output has none.
/// </summary>
/// <param name="settings">Has the output limits.</param>
/// <param name="statistics">Counts the clients that exceed them.</param>
/// <param name="errors">Counts the errors sent to clients.</param>
/// <param name="log">Names the clients that are closed for that.</param>
internal sealed class Outputs(ServerSettings settings, ServerStatistics statistics, ErrorCounts errors, ILogger log)
{
    /// <summary>Writers kept for the next replies.</summary>
    private const int MaxSpareWriters = 256;

    /// <summary>The total capacity of the spare writers.</summary>
    private const int MaxSpareBytes = 8 << 20;

    /// <summary>
    /// The most bytes that may wait for any client: a writer holds 2 GB at most, and this leaves room for the largest string of one reply.
    /// </summary>
    private const long MostBytes = 1L << 30;

    /// <summary>Below this no limit is worth a look, so that a reply costs one comparison.</summary>
    private const int UnlimitedBytes = 4096;

    private readonly Stack<RespWriter> _spareWriters = new();
    private readonly RespWriter _sink = new();
    private long _spareBytes;
    private List<Session> _pending = [];
    private List<Session> _sending = [];

    /// <summary>Returns the writer for a client; what it has is sent at the end of the round.</summary>
    public RespWriter WriterOf(Session session)
    {
        if (session.Output is null)
        {
            session.Output = _spareWriters.TryPop(out var spare) ? spare : new RespWriter();
            _spareBytes -= spare?.Capacity ?? 0;
        }

        // New output follows the reply to the earlier request.
        session.LongReply?.TakeRest();

        // HELLO may have changed it where its own reply went nowhere.
        session.Output.Version = session.Version;
        MarkPending(session);
        if (session.Output.WrittenCount < UnlimitedBytes)
        {
            return session.Output;
        }

        EnforceLimits(session);
        return session.IsKilled ? EmptySink() : session.Output;
    }

    /// <summary>Returns the writer for a reply to a client; CLIENT REPLY may suppress the reply.</summary>
    public RespWriter ReplyTo(Session session) => session.Replies is ReplyMode.On ? WriterOf(session) : EmptySink();

    /// <summary>Sends a client a string piece by piece where that is long, and the client's class may have so much waiting.</summary>
    /// <returns>Whether it does; else the reply is to be written as a whole.</returns>
    public bool TryAnswerInPieces(Session session, RespWriter reply, Entry entry, OpenStrings open)
    {
        if (entry.ValueLength < LongReply.LeastBytes
            || reply != session.Output
            || settings.OutputLimits[session.Class].IsOverHard(session.OutputBytes + entry.ValueLength))
        {
            return false;
        }

        LongReply.Begin(session, entry, open);
        return true;
    }

    /// <summary>Sends a client an error outside a running command.</summary>
    /// <param name="reply">The writer for the client.</param>
    /// <param name="error">The error, in Redis's words.</param>
    public void Fail(RespWriter reply, ReadOnlySpan<byte> error)
    {
        errors.Add(error);
        reply.WriteError(error);
    }

    /// <summary>Enforces the limits in the middle of a long reply, so that a reply that is cut short is never sent.</summary>
    /// <returns>Whether the client gets the reply; else the command may stop writing it.</returns>
    public bool TryContinueReply(Session session, RespWriter writer)
    {
        if (writer == _sink || writer.IsOverflowed)
        {
            return false;
        }

        EnforceLimits(session);
        return !session.IsKilled;
    }

    /// <summary>The clients with unsent output.</summary>
    public IReadOnlyList<Session> Pending => _pending;

    /// <summary>Takes out the clients with pending output. A reply that exceeds the limit by itself is not sent at all.</summary>
    public List<Session> TakePending()
    {
        _sending.Clear();
        (_pending, _sending) = (_sending, _pending);
        foreach (var session in _sending)
        {
            session.IsPending = false;
            EnforceLimits(session);
        }

        return _sending;
    }

    /// <summary>Whether a client has pending output or is to be closed.</summary>
    public bool HasPending => _pending.Count > 0;

    /// <summary>
    /// Throws away what a client was to be sent, all of which has been, or will never be, and takes its writer for others.
    /// </summary>
    public void Discard(Session session)
    {
        if (session.Output is not { } writer)
        {
            return;
        }

        session.LongReply?.End();
        session.Output = null;
        session.SentBytes = 0;
        session.HeldFrom = Session.NothingHeld;
        writer.Clear();
        if (_spareWriters.Count < MaxSpareWriters && _spareBytes < MaxSpareBytes)
        {
            _spareBytes += writer.Capacity;
            _spareWriters.Push(writer);
        }
    }

    /// <summary>Closes a client once its output is sent, or at the end of the round if it has none.</summary>
    public void CloseAfterReply(Session session)
    {
        session.ClosesAfterReply = true;
        MarkPending(session);
    }

    /// <summary>Schedules a client for the end of the round.</summary>
    public void MarkPending(Session session)
    {
        if (!session.IsPending)
        {
            session.IsPending = true;
            _pending.Add(session);
        }
    }

    /// <summary>Clears and returns the writer for replies that are thrown away.</summary>
    private RespWriter EmptySink()
    {
        _sink.Clear();
        return _sink;
    }

    private bool IsOverLimit(Session session) =>
        session.OutputBytes > MostBytes || settings.OutputLimits[session.Class].IsOverHard(session.QueuedBytes);

    /// <summary>Marks a client whose unsent output exceeds the limit of its class. It is closed at the end of the round.</summary>
    private void EnforceLimits(Session session)
    {
        if (!session.IsKilled && IsOverLimit(session))
        {
            session.IsKilled = true;
            statistics.OutputBufferDisconnections++;
            log.OutputBufferExceeded(ClientText.NameOf(session), session.OutputBytes);
        }
    }
}
