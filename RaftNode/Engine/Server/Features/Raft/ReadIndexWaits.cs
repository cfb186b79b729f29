using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Suspends reads on a follower until they can be served linearizably, using the ReadIndex protocol (Raft thesis, section 6.4).
/// </summary>
/// <remarks>
/// The follower requests the leader's commit index once per event loop iteration, and resumes the clients after applying the log up to that
/// index.
/// </remarks>
internal sealed class ReadIndexWaits(RaftHostSettings settings, ClientHolds holds)
{
    private readonly Dictionary<long, List<Reader>> _requested = [];
    private readonly Queue<(long Index, List<Reader> Readers, TimeSpan Deadline)> _confirmed = new();
    private List<Reader> _new = [];

    /// <summary>
    /// Returns whether the client's next read was received before the read index was requested, and this follower has applied the log up to
    /// that index.
    /// </summary>
    public static bool IsConfirmed(Session session, LogApplier applier)
    {
        var (receivedBytes, index) = RaftSession.Get(session).ConfirmedReads;
        return session.Reader.ReadBytesInAll <= receivedBytes && applier.IsCommitted && applier.Position.Index >= index;
    }

    public void Add(Session session)
    {
        ClientHolds.Hold(session, Hold.Raft);
        _new.Add(new Reader(session, session.Reader.ReceivedBytesInAll));
    }

    public void Step(RaftHost node)
    {
        if (_new.Count > 0)
        {
            _requested.Add(node.BeginRead(mayUseLease: false), _new);
            _new = [];
            node.Flush(node.Now);
        }

        while (node.ReadOutcomes.TryDequeue(out var result))
        {
            if (_requested.Remove(result.Token, out var readers) && result.IsConfirmed)
            {
                _confirmed.Enqueue((result.Index, readers, node.Now + TimeSpan.FromMilliseconds(settings.LeaderlessMilliseconds)));
            }
            else if (readers is not null)
            {
                Resume(readers, index: null);
            }
        }

        while (_confirmed.TryPeek(out var next) && next.Index <= node.Execution.Position.Index && node.Execution.IsCommitted)
        {
            Resume(_confirmed.Dequeue().Readers, next.Index);
        }

        // The missing entries may never arrive. After the deadline, the reads are routed to the leader instead.
        while (_confirmed.TryPeek(out var late) && late.Deadline <= node.Now)
        {
            Resume(_confirmed.Dequeue().Readers, index: null);
        }
    }

    /// <summary>Resumes all waiting clients without confirming their reads. Called when this node is no longer a follower.</summary>
    public void Cancel()
    {
        if (_new.Count + _requested.Count + _confirmed.Count > 0)
        {
            Resume(
                _requested.Values.Concat(_confirmed.Select(one => one.Readers)).Append(_new).SelectMany(readers => readers), index: null);
            _requested.Clear();
            _confirmed.Clear();
            _new.Clear();
        }
    }

    private void Resume(IEnumerable<Reader> readers, long? index)
    {
        foreach (var (session, receivedBytes) in readers.Where(reader => !reader.Session.IsClosed))
        {
            var client = RaftSession.Get(session);
            client.IsReadRejected = index is null;
            client.ConfirmedReads = index is { } confirmed ? (receivedBytes, confirmed) : default;
            holds.Release(session, Hold.Raft);
        }
    }

    /// <summary>
    /// A waiting client and the number of bytes received from it so far. One read index confirms all the reads pipelined in those bytes.
    /// </summary>
    private readonly record struct Reader(Session Session, long ReceivedBytes);
}
