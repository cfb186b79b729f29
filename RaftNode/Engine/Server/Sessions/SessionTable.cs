using RaftNode.Network;

namespace RaftNode.Server.Sessions;

/// <summary>Holds the sessions of all connected clients, indexed by poller token.</summary>
internal sealed class SessionTable
{
    /// <summary>The first poller token for listeners. Session tokens start at 1.</summary>
    public const int FirstListenerToken = 1 << 30;

    private readonly Dictionary<long, Session> _byId = [];
    private readonly List<Session> _open = [];
    private readonly List<Session> _closed = [];
    private readonly Stack<int> _freeTokens = new();
    private Session?[] _sessions = new Session?[64];
    private int _nextToken = 1;
    private long _lastId;

    /// <summary>Gets the number of connected clients.</summary>
    public int Count => _open.Count;

    /// <summary>Gets all connected clients, oldest first.</summary>
    public IEnumerable<Session> All => _open.OrderBy(session => session.Id);

    /// <summary>Gets the session with the specified token, or null if the session is closed.</summary>
    public Session? this[int token] => _sessions[token] is { IsClosed: false } session ? session : null;

    /// <summary>Returns the session with the specified client ID, or null if there is none.</summary>
    public Session? Find(long id) => _byId.GetValueOrDefault(id);

    public Session Add(INetworkSocket socket, long now)
    {
        var token = _freeTokens.TryPop(out var free) ? free : _nextToken++;
        if (token >= _sessions.Length)
        {
            Array.Resize(ref _sessions, _sessions.Length * 2);
        }

        var session = new Session(token, ++_lastId, socket, now) { TableIndex = _open.Count };
        _open.Add(session);
        _byId.Add(session.Id, session);
        return _sessions[token] = session;
    }

    public void Close(Session session)
    {
        session.IsClosed = true;
        _byId.Remove(session.Id);

        // Move the last session into the freed slot so that the list has no gaps.
        var last = _open[^1];
        _open[session.TableIndex] = last;
        last.TableIndex = session.TableIndex;
        _open.RemoveAt(_open.Count - 1);
        _closed.Add(session);
    }

    /// <summary>
    /// Frees the tokens of closed sessions. Call this method only at the end of an event loop iteration, because pending events can still
    /// refer to the tokens.
    /// </summary>
    public void ReleaseClosed()
    {
        foreach (var session in _closed)
        {
            _sessions[session.Token] = null;
            _freeTokens.Push(session.Token);
        }

        _closed.Clear();
    }

    /// <summary>Adds the next batch of sessions to a list in round-robin order. The caller keeps the cursor between calls.</summary>
    public void Visit(ref int cursor, int count, List<Session> visited)
    {
        for (var i = 0; i < Math.Min(count, _open.Count); i++)
        {
            cursor = (cursor + 1) % _open.Count;
            visited.Add(_open[cursor]);
        }
    }
}
