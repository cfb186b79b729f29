using System.Diagnostics;
using RaftNode.Raft.Host;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Sessions;

/// <summary>
/// Holds replies until the group has committed the data that they reveal. A client's replies of one round wait as a whole. Later replies
/// wait behind them, which keeps the order of the requests.
/// </summary>
/// <param name="outputs">The outputs that the replies lie in.</param>
/// <param name="time">Tells how long they wait.</param>
internal sealed class HeldReplies(Outputs outputs, TimeProvider time)
{
    private readonly double _nanosecondsInTick = 1e9 / time.TimestampFrequency;
    private readonly Queue<Round> _rounds = new();
    private readonly Stack<List<(Session, long)>> _spareLists = new();
    private List<(Session Session, long End)> _current = [];
    private AgreementSpans? _spans;

    private static ReadOnlySpan<byte> OutcomeUnknown =>
        "TIMEOUT not committed yet: this server leads no more, and whether what was asked has happened is not known"u8;

    /// <summary>Whether replies are held at all; false where no other member has to agree.</summary>
    public bool IsOn { get; set; }

    /// <summary>Whether something of this round is held, and <see cref="EndRound"/> is to say until when.</summary>
    public bool HasCurrent => _current.Count > 0;

    /// <summary>Whether for all that is held of this round the leader's lease will do.</summary>
    public bool NeedsLeaseOnly { get; private set; } = true;

    /// <summary>The number of rounds that wait.</summary>
    public int Count => _rounds.Count;

    /// <summary>The times that rounds waited on which the group has agreed.</summary>
    public LatencyHistogram Durations { get; } = new();

    /// <summary>The number of rounds that were thrown away.</summary>
    public long Cancelled { get; private set; }

    /// <summary>Holds the replies of this round.</summary>
    public void Take()
    {
        foreach (var session in outputs.Pending)
        {
            Take(session);
        }
    }

    /// <summary>Holds a client's new replies if they reveal data, or follow replies that do.</summary>
    public void Take(Session session)
    {
        var total = session.SentBytesInAll + session.OutputBytes;

        // Messages from the end of a round, such as a loss of leadership, were sent without passing here.
        var first = Math.Max(session.SeenBytesInAll, session.SentBytesInAll);
        if (IsOn && total > first && (session.TellsOfData || session.IsHeld))
        {
            session.HeldFrom = session.IsHeld ? session.HeldFrom : first;
            session.HeldTo = total;
            _current.Add((session, total));
            NeedsLeaseOnly &= session.Reads is ReadMode.Lease or ReadMode.Stale;
        }

        session.SeenBytesInAll = total;
        session.TellsOfData = false;
    }

    /// <summary>Ends the span of a request that was executed, as soon as its reply may be sent.</summary>
    /// <param name="span">The span.</param>
    /// <param name="session">The client whose request it was.</param>
    /// <param name="isInLog">Whether it has changed anything that the group agrees upon.</param>
    public void End(Activity span, Session session, bool isInLog)
    {
        if (IsOn && (session.TellsOfData || session.IsHeld))
        {
            (_spans ??= new AgreementSpans()).Add(span, isInLog);
        }
        else
        {
            span.Stop();
        }
    }

    /// <summary>Closes the round. Its replies wait for all that is needed.</summary>
    public void EndRound(Agreement needed)
    {
        _rounds.Enqueue(new Round(needed, time.GetTimestamp(), _current, _spans?.Begin()));
        _spans = null;
        NeedsLeaseOnly = true;
        _current = _spareLists.TryPop(out var spare) ? spare : [];
    }

    /// <summary>Releases, in order, the rounds whose needs are met.</summary>
    public void Release(Agreement reached)
    {
        while (_rounds.TryPeek(out var round) && reached.Covers(round.Needed))
        {
            _rounds.Dequeue();
            Durations.Add((long)((time.GetTimestamp() - round.BegunAt) * _nanosecondsInTick));
            foreach (var (session, end) in round.Replies)
            {
                if (!session.IsClosed)
                {
                    session.HeldFrom = end < session.HeldTo ? end : Session.NothingHeld;
                    session.Kept<AgreedEntry>().Index = round.Needed.Index;
                    outputs.MarkPending(session);
                }
            }

            round.Spans?.End(isAgreed: true);
            round.Replies.Clear();
            _spareLists.Push(round.Replies);
        }
    }

    /// <summary>
    /// Drops all held replies, since their outcome is unknown. Each client gets an error and is closed: a client with several requests
    /// could not match the error to one of them.
    /// </summary>
    public void Cancel()
    {
        foreach (var (session, _) in _rounds.SelectMany(round => round.Replies).Concat(_current))
        {
            if (session is { IsClosed: false, IsHeld: true })
            {
                session.LongReply?.End();
                session.Output!.DropLast((int)session.OutputBytes - session.SendableBytes);
                session.HeldFrom = Session.NothingHeld;
                outputs.Fail(outputs.WriterOf(session), OutcomeUnknown);
                session.SeenBytesInAll = session.SentBytesInAll + session.OutputBytes;
                outputs.CloseAfterReply(session);
            }
        }

        foreach (var spans in _rounds.Select(round => round.Spans).Append(_spans))
        {
            spans?.End(isAgreed: false);
        }

        Cancelled += _rounds.Count + (HasCurrent ? 1 : 0);
        _spans = null;
        _rounds.Clear();
        _current.Clear();
        NeedsLeaseOnly = true;
    }

    /// <summary>The replies that are held of one round, and what they wait for.</summary>
    private readonly record struct Round(Agreement Needed, long BegunAt, List<(Session Session, long End)> Replies, AgreementSpans? Spans);
}
