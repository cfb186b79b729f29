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
internal sealed class ReadIndexWaits(GroupSettings settings, ClientHolds holds)
{
    private readonly Dictionary<long, List<Reader>> _asked = [];
    private readonly Queue<(long Index, List<Reader> Readers, TimeSpan Deadline)> _confirmed = new();
    private List<Reader> _new = [];

    /// <summary>
    /// Returns whether the client's next read was received before the read index was requested, and this follower has applied the log up to
    /// that index.
    /// </summary>
    public static bool IsConfirmed(Session session, Execution execution)
    {
        var (receivedBytes, index) = GroupSession.Of(session).ConfirmedReads;
        return session.Reader.ReadBytesInAll <= receivedBytes && execution.IsAgreed && execution.Position.Index >= index;
    }

    public void Add(Session session)
    {
        ClientHolds.Hold(session, Hold.Group);
        _new.Add(new Reader(session, session.Reader.ReceivedBytesInAll));
    }

    public void Step(GroupNode node)
    {
        if (_new.Count > 0)
        {
            _asked.Add(node.BeginRead(mayUseLease: false), _new);
            _new = [];
            node.Flush(node.Now);
        }

        while (node.ReadOutcomes.TryDequeue(out var outcome))
        {
            if (_asked.Remove(outcome.Token, out var readers) && outcome.IsConfirmed)
            {
                _confirmed.Enqueue((outcome.Index, readers, node.Now + TimeSpan.FromMilliseconds(settings.LeaderlessMilliseconds)));
            }
            else if (readers is not null)
            {
                Resume(readers, index: null);
            }
        }

        while (_confirmed.TryPeek(out var next) && next.Index <= node.Execution.Position.Index && node.Execution.IsAgreed)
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
        if (_new.Count + _asked.Count + _confirmed.Count > 0)
        {
            Resume(_asked.Values.Concat(_confirmed.Select(one => one.Readers)).Append(_new).SelectMany(readers => readers), index: null);
            _asked.Clear();
            _confirmed.Clear();
            _new.Clear();
        }
    }

    private void Resume(IEnumerable<Reader> readers, long? index)
    {
        foreach (var (session, receivedBytes) in readers.Where(reader => !reader.Session.IsClosed))
        {
            var client = GroupSession.Of(session);
            client.IsReadRefused = index is null;
            client.ConfirmedReads = index is { } confirmed ? (receivedBytes, confirmed) : default;
            holds.Release(session, Hold.Group);
        }
    }

    /// <summary>
    /// A waiting client and the number of bytes received from it so far. One read index confirms all the reads pipelined in those bytes.
    /// </summary>
    private readonly record struct Reader(Session Session, long ReceivedBytes);
}
