using System.Diagnostics;
using RaftNode.Raft.Host;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Sessions;

/// <summary>Holds back replies until the Raft group has committed the data that they depend on.</summary>
/// <remarks>
/// A client's replies from one event loop iteration are held together. Later replies queue behind them, which preserves the request order.
/// </remarks>
/// <param name="outputs">The output buffers that contain the replies.</param>
/// <param name="time">The clock that measures how long replies are held.</param>
internal sealed class HeldReplies(OutputBuffers outputs, TimeProvider time)
{
    private readonly double _nanosecondsPerTick = 1e9 / time.TimestampFrequency;
    private readonly Queue<HeldBatch> _batches = new();
    private readonly Stack<List<(Session, long)>> _spareLists = new();
    private List<(Session Session, long End)> _current = [];
    private CommitSpans? _spans;

    private static ReadOnlySpan<byte> OutcomeUnknown =>
        "TIMEOUT not committed yet: leadership was lost; the command may or may not have been applied"u8;

    /// <summary>Gets or sets a value indicating whether replies are held. It is true while this node is the Raft leader.</summary>
    public bool IsEnabled { get; set; }

    /// <summary>
    /// Gets a value indicating whether the current iteration has held replies. If so, <see cref="EndBatch"/> must be called to set their
    /// release condition.
    /// </summary>
    public bool HasCurrent => _current.Count > 0;

    /// <summary>
    /// Gets a value indicating whether the leader's lease is enough to release every reply held in the current iteration.
    /// </summary>
    public bool NeedsLeaseOnly { get; private set; } = true;

    /// <summary>Gets the number of reply batches that are waiting to be released.</summary>
    public int Count => _batches.Count;

    /// <summary>Gets the histogram of how long reply batches were held before they were released.</summary>
    public LatencyHistogram Durations { get; } = new();

    /// <summary>Gets the number of reply batches that were discarded.</summary>
    public long Canceled { get; private set; }

    /// <summary>Holds the replies of the current event loop iteration that must wait for a quorum.</summary>
    public void Hold()
    {
        foreach (var session in outputs.Pending)
        {
            Hold(session);
        }
    }

    /// <summary>Holds a client's new replies if they depend on data or follow replies that are already held.</summary>
    public void Hold(Session session)
    {
        var total = session.TotalSentBytes + session.OutputBytes;

        // Skip bytes that were sent without this check, such as a loss-of-leadership message from the end of an iteration.
        var first = Math.Max(session.TotalCheckedBytes, session.TotalSentBytes);
        if (IsEnabled && total > first && (session.RevealsData || session.IsHeld))
        {
            session.HeldFrom = session.IsHeld ? session.HeldFrom : first;
            session.HeldTo = total;
            _current.Add((session, total));
            NeedsLeaseOnly &= session.Reads is ReadMode.Lease or ReadMode.Stale;
        }

        session.TotalCheckedBytes = total;
        session.RevealsData = false;
    }

    /// <summary>Ends the span of an executed request as soon as its reply can be sent.</summary>
    /// <param name="span">The request's span.</param>
    /// <param name="session">The client that sent the request.</param>
    /// <param name="isInLog">Whether the request made a change that was appended to the Raft log.</param>
    public void End(Activity span, Session session, bool isInLog)
    {
        if (IsEnabled && (session.RevealsData || session.IsHeld))
        {
            (_spans ??= new CommitSpans()).Add(span, isInLog);
        }
        else
        {
            span.Stop();
        }
    }

    /// <summary>Closes the current batch of replies. The batch is held until the Raft group reaches <paramref name="needed"/>.</summary>
    public void EndBatch(CommitBarrier needed)
    {
        _batches.Enqueue(new HeldBatch(needed, time.GetTimestamp(), _current, _spans?.Begin()));
        _spans = null;
        NeedsLeaseOnly = true;
        _current = _spareLists.TryPop(out var spare) ? spare : [];
    }

    /// <summary>Releases, in order, the reply batches whose conditions are satisfied by <paramref name="reached"/>.</summary>
    public void Release(CommitBarrier reached)
    {
        while (_batches.TryPeek(out var batch) && reached.Covers(batch.Needed))
        {
            _batches.Dequeue();
            Durations.Add((long)((time.GetTimestamp() - batch.StartedAt) * _nanosecondsPerTick));
            foreach (var (session, end) in batch.Replies)
            {
                if (!session.IsClosed)
                {
                    session.HeldFrom = end < session.HeldTo ? end : Session.NothingHeld;
                    session.GetState<CommittedPosition>().Index = batch.Needed.Index;
                    outputs.MarkPending(session);
                }
            }

            batch.Spans?.End(isCommitted: true);
            batch.Replies.Clear();
            _spareLists.Push(batch.Replies);
        }
    }

    /// <summary>
    /// Discards all held replies because their outcome is unknown. Each affected client gets an error and is disconnected, because a client
    /// with several outstanding requests couldn't tell which one the error belongs to.
    /// </summary>
    public void Cancel()
    {
        foreach (var (session, _) in _batches.SelectMany(batch => batch.Replies).Concat(_current))
        {
            if (session is { IsClosed: false, IsHeld: true })
            {
                session.StreamedReply?.End();
                session.Output!.DropLast((int)session.OutputBytes - session.SendableBytes);
                session.HeldFrom = Session.NothingHeld;
                outputs.Fail(outputs.GetWriter(session), OutcomeUnknown);
                session.TotalCheckedBytes = session.TotalSentBytes + session.OutputBytes;
                outputs.CloseAfterReply(session);
            }
        }

        foreach (var spans in _batches.Select(batch => batch.Spans).Append(_spans))
        {
            spans?.End(isCommitted: false);
        }

        Canceled += _batches.Count + (HasCurrent ? 1 : 0);
        _spans = null;
        _batches.Clear();
        _current.Clear();
        NeedsLeaseOnly = true;
    }

    /// <summary>Represents the held replies of one event loop iteration and the condition for releasing them.</summary>
    private readonly record struct HeldBatch(
        CommitBarrier Needed, long StartedAt, List<(Session Session, long End)> Replies, CommitSpans? Spans);
}
