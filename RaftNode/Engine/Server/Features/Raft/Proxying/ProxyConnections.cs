using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>A follower's connections to the leader, one for each client. They run on the event loop and never block.</summary>
internal sealed class ProxyConnections(ServerCore server) : IDisposable
{
    /// <summary>All connections receive into one buffer of this size, which stays in the processor's cache.</summary>
    private const int ReceiveBytes = 64 * 1024;

    private readonly NameResolver _resolver = new(server.Poller.Wake);
    private readonly List<ProxyConnection> _open = [];
    private readonly HashSet<ProxyConnection> _due = [];
    private byte[]? _buffer;
    private (ulong Id, long Since) _latestLeader;

    public ProxyStatistics Statistics { get; } = new();

    public int Owed => _open.Sum(static connection => connection.IsOpen ? connection.Exchange.OwedCount : 0);

    public ProxyConnection Open(Session session, Member leader, HostAndPort address, TlsContext? tls)
    {
        _open.Add(new(session, leader, server, Statistics) { Address = address, Tls = tls, Addresses = _resolver.Resolve(address.Host) });
        return _open[^1];
    }

    /// <summary>Makes a connection connect or send at the end of the round.</summary>
    public void Schedule(ProxyConnection connection) => _due.Add(connection);

    public void Serve(int token, Readiness readiness)
    {
        if (server.Sessions[token - IGroup.FirstToken] is { } session)
        {
            GroupSession.Of(session).Proxy?.Serve(readiness, _buffer ??= new byte[ReceiveBytes]);
        }
    }

    /// <summary>Connects, and sends the requests of this round.</summary>
    public void Step(Member? leader)
    {
        if (leader is not null && leader.Id != _latestLeader.Id)
        {
            // Clients that wait for a new leader resume at once.
            Tick(leader);
        }

        if (_due.Count > 0)
        {
            _due.RemoveWhere(TryStep);
        }
    }

    public void Tick(Member? leader)
    {
        _latestLeader = leader is null || leader.Id == _latestLeader.Id ? _latestLeader : (leader.Id, server.State.RealNow);
        _open.RemoveAll(static connection => !connection.IsOpen);
        _open.ForEach(connection => connection.Tick(leader, _latestLeader));
    }

    public void Dispose() => _resolver.Dispose();

    /// <summary>Returns false for a connection that stays due, since its host name is still being resolved.</summary>
    private bool TryStep(ProxyConnection connection)
    {
        if (connection is not { IsOpen: true, Problem: null })
        {
            return true;
        }

        var isResolved = connection.Addresses.IsCompleted;
        if (isResolved)
        {
            connection.Step(_resolver);
        }

        return isResolved;
    }
}
