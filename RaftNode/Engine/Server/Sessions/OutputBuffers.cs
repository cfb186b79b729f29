using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>
/// Buffers replies and push messages until they are sent at the end of the event loop iteration. Writers are pooled, so a client without
/// pending output has no writer.
/// </summary>
/// <param name="settings">The settings that provide the output buffer limits.</param>
/// <param name="statistics">Counts the clients that exceed the limits.</param>
/// <param name="errors">Counts the errors sent to clients.</param>
/// <param name="log">Logs the clients that are disconnected for exceeding the limits.</param>
internal sealed class OutputBuffers(ServerSettings settings, ServerStatistics statistics, ErrorCounts errors, ILogger log)
{
    /// <summary>The maximum number of writers in the pool.</summary>
    private const int MaxSpareWriters = 256;

    /// <summary>The maximum total capacity of the pooled writers, in bytes.</summary>
    private const int MaxSpareBytes = 8 << 20;

    /// <summary>
    /// The maximum size of any client's unsent output, in bytes. A writer holds at most 2 GB, and this limit leaves room for one more
    /// maximum-size string.
    /// </summary>
    private const long MaxBytes = 1L << 30;

    /// <summary>
    /// The output size below which limits aren't checked when a reply is written, so that a small reply costs only one comparison.
    /// </summary>
    private const int UncheckedBytes = 4096;

    private readonly Stack<RespWriter> _spareWriters = new();
    private readonly RespWriter _sink = new();
    private long _spareBytes;
    private List<Session> _pending = [];
    private List<Session> _sending = [];

    /// <summary>Returns the writer for a client's output. The output is sent at the end of the event loop iteration.</summary>
    public RespWriter GetWriter(Session session)
    {
        if (session.Output is null)
        {
            session.Output = _spareWriters.TryPop(out var spare) ? spare : new RespWriter();
            _spareBytes -= spare?.Capacity ?? 0;
        }

        // Finish any streamed reply first, so that the new output comes after it.
        session.StreamedReply?.ConsumeRemaining();

        // Update the protocol version, because HELLO might have changed it while replies were suppressed.
        session.Output.Version = session.Version;
        MarkPending(session);
        if (session.Output.WrittenCount < UncheckedBytes)
        {
            return session.Output;
        }

        EnforceLimits(session);
        return session.IsKilled ? EmptySink() : session.Output;
    }

    /// <summary>
    /// Returns the writer for a reply to a client. If CLIENT REPLY has turned replies off, the writer discards its output.
    /// </summary>
    public RespWriter ReplyTo(Session session) => session.Replies is ReplyMode.On ? GetWriter(session) : EmptySink();

    /// <summary>
    /// Starts streaming a string to a client in chunks if the string is large and fits within the client's output buffer limit.
    /// </summary>
    /// <returns>
    /// <see langword="true"/> if the string is streamed, or <see langword="false"/> if the caller must write the whole reply.
    /// </returns>
    public bool TryStreamReply(Session session, RespWriter reply, Entry entry, OpenStrings open)
    {
        if (entry.ValueLength < StreamedReply.MinBytes
            || reply != session.Output
            || settings.OutputLimits[session.Class].IsOverHard(session.OutputBytes + entry.ValueLength))
        {
            return false;
        }

        StreamedReply.Begin(session, entry, open);
        return true;
    }

    /// <summary>Writes an error reply outside of a running command and counts it in the error statistics.</summary>
    /// <param name="reply">The client's writer.</param>
    /// <param name="error">The error message, in Redis format.</param>
    public void Fail(RespWriter reply, ReadOnlySpan<byte> error)
    {
        errors.Add(error);
        reply.WriteError(error);
    }

    /// <summary>Enforces the output buffer limits while a large reply is being written, so that a truncated reply is never sent.</summary>
    /// <returns>
    /// <see langword="true"/> if the client will receive the reply, or <see langword="false"/> if the command can stop writing it.
    /// </returns>
    public bool TryContinueReply(Session session, RespWriter writer)
    {
        if (writer == _sink || writer.IsOverflowed)
        {
            return false;
        }

        EnforceLimits(session);
        return !session.IsKilled;
    }

    /// <summary>Gets the clients that are scheduled to be flushed at the end of the event loop iteration.</summary>
    public IReadOnlyList<Session> Pending => _pending;

    /// <summary>
    /// Removes and returns the clients that have pending output. A single reply that exceeds the output buffer limit isn't sent at all.
    /// </summary>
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

    /// <summary>Gets a value indicating whether any client has pending output or is waiting to be closed.</summary>
    public bool HasPending => _pending.Count > 0;

    /// <summary>
    /// Discards a client's output buffer and returns its writer to the pool. Call this method when the output has been sent or is no longer
    /// needed.
    /// </summary>
    public void Discard(Session session)
    {
        if (session.Output is not { } writer)
        {
            return;
        }

        session.StreamedReply?.End();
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

    /// <summary>
    /// Closes a client's connection after its output is sent, or at the end of the event loop iteration if it has no output.
    /// </summary>
    public void CloseAfterReply(Session session)
    {
        session.ClosesAfterReply = true;
        MarkPending(session);
    }

    /// <summary>Schedules a client to be flushed at the end of the event loop iteration.</summary>
    public void MarkPending(Session session)
    {
        if (!session.IsPending)
        {
            session.IsPending = true;
            _pending.Add(session);
        }
    }

    /// <summary>Clears and returns the writer for discarded replies.</summary>
    private RespWriter EmptySink()
    {
        _sink.Clear();
        return _sink;
    }

    private bool IsOverLimit(Session session) =>
        session.OutputBytes > MaxBytes || settings.OutputLimits[session.Class].IsOverHard(session.QueuedBytes);

    /// <summary>
    /// Marks a client for disconnection at the end of the event loop iteration if its unsent output exceeds the hard limit.
    /// </summary>
    private void EnforceLimits(Session session)
    {
        if (!session.IsKilled && IsOverLimit(session))
        {
            session.IsKilled = true;
            statistics.OutputBufferDisconnections++;
            log.OutputBufferExceeded(ClientFormatter.Describe(session), session.OutputBytes);
        }
    }
}
