using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Clients whose reads wait at a follower. The follower asks the leader for the commit index once a round, and resumes them when it has
/// executed that far. This makes the reads linearizable (Raft thesis 6.4).
/// </summary>
internal sealed class ReadIndexWaits(GroupSettings settings, ClientHolds holds)
{
    private readonly Dictionary<long, List<Reader>> _asked = [];
    private readonly Queue<(long Index, List<Reader> Readers, TimeSpan Deadline)> _confirmed = new();
    private List<Reader> _new = [];

    /// <summary>Whether a client's next read arrived before the leader was asked, and the data has the index of the answer.</summary>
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

        // The entries may never come. The reads then go to the leader.
        while (_confirmed.TryPeek(out var late) && late.Deadline <= node.Now)
        {
            Resume(_confirmed.Dequeue().Readers, index: null);
        }
    }

    /// <summary>Resumes all clients unconfirmed, since this server is no follower any more.</summary>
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

    /// <summary>A waiting client, and the bytes that it had sent by then: one answer confirms its whole pipeline.</summary>
    private readonly record struct Reader(Session Session, long ReceivedBytes);
}
