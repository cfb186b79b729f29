using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>
/// Manages a follower's proxy connections to the leader, one per client. The connections use non-blocking I/O on the event loop.
/// </summary>
internal sealed class ProxyConnections(ServerCore server) : IDisposable
{
    /// <summary>
    /// The size of the receive buffer shared by all proxy connections, in bytes. It is small enough to stay in the CPU cache.
    /// </summary>
    private const int ReceiveBytes = 64 * 1024;

    private readonly NameResolver _resolver = new(server.Poller.Wake);
    private readonly List<ProxyConnection> _open = [];
    private readonly HashSet<ProxyConnection> _scheduled = [];
    private byte[]? _buffer;
    private (ulong Id, long Since) _latestLeader;

    public ProxyStatistics Statistics { get; } = new();

    public int PendingCount => _open.Sum(static connection => connection.IsOpen ? connection.Exchange.PendingCount : 0);

    public ProxyConnection Open(Session session, Member leader, HostAndPort address, TlsConfiguration? tls)
    {
        _open.Add(new(session, leader, server, Statistics) { Address = address, Tls = tls, Addresses = _resolver.Resolve(address.Host) });
        return _open[^1];
    }

    /// <summary>Schedules a connection to connect or send its requests at the end of the current event loop iteration.</summary>
    public void Schedule(ProxyConnection connection) => _scheduled.Add(connection);

    public void Serve(int token, Readiness readiness)
    {
        if (server.Sessions[token - IRaftService.FirstToken] is { } session)
        {
            RaftSession.Get(session).Proxy?.Serve(readiness, _buffer ??= new byte[ReceiveBytes]);
        }
    }

    /// <summary>Opens the pending connections and sends their queued requests.</summary>
    public void Step(Member? leader)
    {
        if (leader is not null && leader.Id != _latestLeader.Id)
        {
            // The leader has changed, so immediately resume the clients that were waiting for a new leader.
            Tick(leader);
        }

        if (_scheduled.Count > 0)
        {
            _scheduled.RemoveWhere(TryStep);
        }
    }

    public void Tick(Member? leader)
    {
        _latestLeader = leader is null || leader.Id == _latestLeader.Id ? _latestLeader : (leader.Id, server.State.RealNow);
        _open.RemoveAll(static connection => !connection.IsOpen);
        _open.ForEach(connection => connection.Tick(leader, _latestLeader));
    }

    public void Dispose() => _resolver.Dispose();

    /// <summary>
    /// Advances a scheduled connection. Returns false if it must stay scheduled because its host name is still being resolved.
    /// </summary>
    private bool TryStep(ProxyConnection connection)
    {
        if (connection is not { IsOpen: true, Error: null })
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
