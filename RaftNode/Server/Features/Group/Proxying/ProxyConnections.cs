using System.Net;
using RaftNode.Consensus;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Raft.Membership;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Proxying;

/// <summary>A follower's connections to the leader, one for each client. They run on the event loop and never block.</summary>
internal sealed class ProxyConnections(
    INetwork network, IPoller poller, SessionTable sessions, Outputs outputs, GroupSettings settings, StoreState state, ClientHolds holds)
    : IDisposable
{
    /// <summary>The poller's token of a connection is that of its client plus this.</summary>
    private const int FirstToken = 1 << 28;

    private const int EndToken = 1 << 29;

    /// <summary>Received at a time, from all into one buffer that stays in the processor's cache.</summary>
    private const int ReceiveBytes = 64 * 1024;

    /// <summary>A client waits while more than this is unsent, which bounds the memory behind a slow leader.</summary>
    private const int MaxUnsentBytes = 1 << 20;

    /// <summary>Sent to the leader for one client in one round, so that others have their turn.</summary>
    private const int MaxRoundBytes = 1 << 20;

    /// <summary>The replies that may be owed to a client: as many as the leader gives in one round trip.</summary>
    public const int MaxOwed = 4096;

    /// <summary>A deposed leader finds out within two election timeouts, and has sent its last replies by then.</summary>
    private const int ElectionTimeouts = 2;

    private readonly NameResolver _resolver = new(poller.Wake);
    private readonly HashSet<ProxyConnection> _open = [];
    private readonly HashSet<ProxyConnection> _due = [];
    private byte[]? _buffer;
    private int _attempts;
    private ulong _leader;
    private long _leaderSince;

    public ProxyStatistics Statistics { get; } = new();

    public int Owed => _open.Sum(connection => connection.Exchange.OwedCount);

    /// <summary>Whether the leader takes or answers less than the client sends.</summary>
    public static bool IsFull(ProxyConnection connection) =>
        connection.Exchange.OwedCount >= MaxOwed || connection.Exchange.Unsent.Length > MaxUnsentBytes;

    public ProxyConnection Open(Session session, Member leader, HostAndPort address, TlsContext? tls)
    {
        var connection = new ProxyConnection(session, leader, () => outputs.WriterOf(session), outputs.Fail)
        {
            Address = address,
            Tls = tls,
            Addresses = _resolver.Resolve(address.Host),
            WaitsSince = state.RealNow,
        };
        GroupSession.Of(session).Proxy = connection;
        _open.Add(connection);
        _due.Add(connection);
        return connection;
    }

    /// <summary>Sends at the end of the round.</summary>
    public void SendLater(ProxyConnection connection)
    {
        if (connection.Exchange.OwedCount == 1)
        {
            connection.WaitsSince = state.RealNow;
        }

        _due.Add(connection);
    }

    public bool TryServe(int token, Readiness readiness)
    {
        if (token is < FirstToken or >= EndToken)
        {
            return false;
        }

        if (sessions[token - FirstToken] is { } session && GroupSession.Of(session).Proxy is { Socket: { } socket } connection)
        {
            Serve(connection, socket, readiness);
        }

        return true;
    }

    /// <summary>Connects, and sends the requests of this round.</summary>
    public void Step(Member? leader)
    {
        if (leader is not null && leader.Id != _leader)
        {
            // Clients that wait for a new leader resume at once.
            Tick(leader);
        }

        if (_due.Count > 0)
        {
            // A connection stays due while its host name is being resolved.
            _due.RemoveWhere(connection => !_open.Contains(connection)
                || (connection.Socket is { } socket ? TrySend(connection, socket) : TryConnect(connection)));
        }
    }

    /// <summary>Ends connections that do not answer, and resumes those that rested.</summary>
    public void Tick(Member? leader)
    {
        if (leader is not null && leader.Id != _leader)
        {
            (_leader, _leaderSince) = (leader.Id, state.RealNow);
        }

        var busy = _open.Where(static one => one is { Rests: true } or { IsQuiet: false } or { Problem: not null });
        foreach (var connection in busy.ToArray())
        {
            LookAfter(connection, leader);
        }
    }

    /// <summary>Ends a busy connection. The client gets errors for the owed replies, and resumes.</summary>
    public void End(ProxyConnection connection, string problem)
    {
        var wasPrepared = connection is { IsConnected: true, Exchange: { IsPreparing: false, Refusal: null } };
        var (unknown, notAsked) = connection.Exchange.End();
        Statistics.FailedReplies += unknown;
        Statistics.FailedRequests += notAsked;
        Close(connection);
        if (!wasPrepared)
        {
            // The client's request still waits, and gets the reason.
            connection.Problem = problem;
            GroupSession.Of(connection.Session).Proxy = connection;
            if (!connection.IsConnected && settings.IsProxy)
            {
                // An unreachable leader may be dead, and another one elected soon. Without the proxy, clients look for it themselves.
                _open.Add(connection);
                return;
            }
        }

        Resume(connection);
    }

    /// <summary>Closes a connection on which nothing is under way, or whose client has gone.</summary>
    public void Close(ProxyConnection connection)
    {
        if (connection.Socket is { } socket)
        {
            poller.Remove(socket, TokenOf(connection));
            socket.Dispose();
            connection.Socket = null;
        }

        _open.Remove(connection);
        GroupSession.Of(connection.Session).Proxy = null;

        // Changes of the watched keys would go unnoticed from now on.
        connection.Session.Kept<KeyWatch>().IsBroken |= connection.Watches;
    }

    public void Dispose() => _resolver.Dispose();

    private void LookAfter(ProxyConnection connection, Member? leader)
    {
        if (connection.Problem is not null)
        {
            // Another one leads, or this one is elsewhere by now.
            if (!connection.LeadsTo(leader) || state.RealNow - connection.WaitsSince > settings.LeaderlessMilliseconds)
            {
                _open.Remove(connection);
                Resume(connection);
            }
        }
        else if (connection.Rests)
        {
            connection.WaitsSince = state.RealNow;
            Watch(connection);
        }
        else if (IsLate(connection))
        {
            End(connection, "it does not answer");
        }
    }

    private static int TokenOf(ProxyConnection connection) => FirstToken + connection.Session.Token;

    /// <summary>Connects, if the address is known.</summary>
    /// <returns>Whether it is, whatever came of it.</returns>
    private bool TryConnect(ProxyConnection connection)
    {
        if (!connection.Addresses.IsCompleted)
        {
            return false;
        }

        if (connection.Addresses is not { IsCompletedSuccessfully: true, Result: { Length: > 0 } found })
        {
            End(connection, NameResolver.ProblemOf(connection.Addresses));
            return true;
        }

        try
        {
            // A host may have several addresses of which some lead nowhere; each attempt tries another.
            var socket = network.Connecting(new IPEndPoint(found[_attempts++ % found.Length], connection.Address.Port));
            socket = connection.Tls is { } tls ? new TlsSocket(socket, tls, TlsRole.DialsMember) : socket;

            // A leader may take as long as it likes to answer BLPOP, and one that is gone without a word never does.
            socket.KeepAlive(Math.Max(1, settings.ProxyMilliseconds / 1000));
            connection.Socket = socket;
            poller.Add(socket, TokenOf(connection));
            connection.IsBlocked = true;
            Watch(connection);
        }
        catch (IOException problem)
        {
            End(connection, problem.Message);
        }

        return true;
    }

    private void Serve(ProxyConnection connection, INetworkSocket socket, Readiness readiness)
    {
        if (!connection.IsConnected)
        {
            FinishConnecting(connection, socket, readiness);
            return;
        }

        if ((readiness & Readiness.Write) != Readiness.None)
        {
            connection.IsBlocked = false;
            TrySend(connection, socket);
        }

        if ((readiness & Readiness.Read) != Readiness.None && connection.Socket is not null)
        {
            Receive(connection, socket);
        }
    }

    private void FinishConnecting(ProxyConnection connection, INetworkSocket socket, Readiness readiness)
    {
        if (socket.ConnectProblem() is { } problem)
        {
            End(connection, problem.Message);
        }
        else if ((readiness & Readiness.Write) != Readiness.None)
        {
            connection.IsConnected = true;
            connection.IsBlocked = false;
            Watch(connection);
            Resume(connection);
        }
    }

    /// <summary>Sends what there is room for; the rest follows when there is more.</summary>
    /// <returns>True: it need not be looked at again before the poller says so.</returns>
    private bool TrySend(ProxyConnection connection, INetworkSocket socket)
    {
        var exchange = connection.Exchange;
        for (var total = 0; !connection.IsBlocked && !exchange.Unsent.IsEmpty;)
        {
            var sent = total < MaxRoundBytes ? socket.Send(exchange.Unsent) : 0;
            if (sent < 0)
            {
                End(connection, socket.TlsProblem ?? "the connection is broken");
                return true;
            }

            exchange.Sent(sent);
            total += sent;
            connection.IsBlocked = sent == 0;

            // A leader that takes bytes is alive.
            connection.WaitsSince = sent > 0 ? state.RealNow : connection.WaitsSince;
        }

        Watch(connection);
        TryResume(connection);
        return true;
    }

    private void Receive(ProxyConnection connection, INetworkSocket socket)
    {
        var count = socket.Receive(_buffer ??= new byte[ReceiveBytes]);
        if (count < 0)
        {
            return;
        }

        if (count == 0 && connection.IsQuiet)
        {
            Close(connection);
            return;
        }

        connection.WaitsSince = state.RealNow;
        var problem = count == 0 ? socket.TlsProblem ?? "it has closed the connection" : TakeIn(connection, _buffer.AsSpan(0, count));
        if (problem is not null)
        {
            End(connection, problem);
            return;
        }

        Watch(connection);
        TryResume(connection);
    }

    /// <summary>Feeds bytes to the exchange. Returns the reason to end the connection, or null.</summary>
    private static string? TakeIn(ProxyConnection connection, ReadOnlySpan<byte> bytes)
    {
        try
        {
            connection.Exchange.Feed(bytes);
            return connection.Exchange.Refusal;
        }
        catch (RespProtocolException malformed)
        {
            return malformed.Message;
        }
    }

    private void TryResume(ProxyConnection connection)
    {
        if (connection.ResumesAt >= connection.Exchange.OwedCount && connection.Exchange.Unsent.Length <= MaxUnsentBytes)
        {
            Resume(connection);
        }
    }

    private void Resume(ProxyConnection connection)
    {
        if (connection.ResumesAt is not null)
        {
            connection.ResumesAt = null;
            holds.Release(connection.Session, Hold.Group);
        }
    }

    private bool IsLate(ProxyConnection connection)
    {
        if (_leader != 0 && connection.Leader.Id != _leader)
        {
            return !connection.IsConnected
                || state.RealNow - Math.Max(connection.WaitsSince, _leaderSince) > ElectionTimeouts * settings.ElectionMilliseconds;
        }

        return !connection.Exchange.MayTakeLong && state.RealNow - connection.WaitsSince > settings.ProxyMilliseconds;
    }

    /// <summary>Updates the poller. Receiving pauses while the client's output is full.</summary>
    private void Watch(ProxyConnection connection)
    {
        connection.Rests = connection.Session.OutputBytes > Inputs.MostReplyBytes;
        var wanted = (connection.Rests ? Readiness.None : Readiness.Read) | (connection.IsBlocked ? Readiness.Write : Readiness.None);
        if (connection.Socket is { } socket && wanted != connection.Watched)
        {
            connection.Watched = wanted;
            poller.Watch(socket, TokenOf(connection), wanted);
        }
    }
}
