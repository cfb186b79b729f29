using RaftNode.Network;

namespace RaftNode.Transport.Connections;

/// <summary>The connections by poller token. Tokens are reused late, so that a stale event meets no other connection.</summary>
internal sealed class ConnectionTable(IPoller poller, int firstToken, int tokenCount)
{
    private readonly Dictionary<int, PeerConnection> _connections = [];
    private PeerConnection[]? _all;
    private int _next;

    /// <summary>A copy, so that connections can open and close during a loop over it.</summary>
    public PeerConnection[] All => _all ??= [.. _connections.Values];

    public int NextToken()
    {
        do
        {
            _next = (_next + 1) % tokenCount;
        }
        while (_connections.ContainsKey(firstToken + _next));
        return firstToken + _next;
    }

    public PeerConnection? Find(int token) => _connections.GetValueOrDefault(token);

    public void Add(PeerConnection connection)
    {
        _all = null;
        _connections.Add(connection.Token, connection);
        poller.Add(connection.Socket, connection.Token);
        if (connection.Phase == ConnectionPhase.Connecting)
        {
            Watch(connection, Readiness.Write);
        }
    }

    /// <summary>Tells the poller what to look for, where that has changed.</summary>
    public void Watch(PeerConnection connection, Readiness readiness)
    {
        if (connection.Watched != readiness)
        {
            connection.Watched = readiness;
            poller.Watch(connection.Socket, connection.Token, readiness);
        }
    }

    public void Remove(PeerConnection connection)
    {
        _all = null;
        _connections.Remove(connection.Token);
        poller.Remove(connection.Socket, connection.Token);
        connection.Socket.Dispose();
    }
}
