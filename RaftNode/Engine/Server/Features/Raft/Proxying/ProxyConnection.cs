using System.Net;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Proxying;

/// <summary>A follower's connection to the leader for one client, with that client's protocol, database and watched keys.</summary>
internal sealed class ProxyConnection(Session session, Member leader, ServerCore server, ProxyStatistics statistics)
{
    /// <summary>The replies that may be owed to a client: as many as the leader gives in one round trip.</summary>
    private const int MaxOwed = 4096;

    /// <summary>A client waits while more than this is unsent, which bounds the memory behind a slow leader.</summary>
    private const int MaxUnsentBytes = 1 << 20;

    /// <summary>The bytes sent for one client in one round, so that others have their turn.</summary>
    private const int MaxRoundBytes = 1 << 20;

    /// <summary>A deposed leader finds out within two election timeouts, and has sent its last replies by then.</summary>
    private const int ElectionTimeouts = 2;

    private readonly GroupSettings _settings = server.Configuration.Group;
    private readonly int _token = IGroup.FirstToken + session.Token;
    private readonly string _user = session.User.Name;
    private INetworkSocket? _socket;
    private Readiness _watched = Readiness.Read;
    private bool _isConnected;
    private bool _isBlocked;

    /// <summary>The Unix time since which the next reply is awaited, in milliseconds.</summary>
    private long _waitsSince = server.State.RealNow;

    /// <summary>The number of owed replies at which the client resumes; null while it is not held here.</summary>
    private int? _resumesAt;

    public ProxyExchange Exchange { get; } = new(
        () => server.Outputs.WriterOf(session), server.Outputs.Fail, isLast: GroupSession.Of(session).Forwarding == Forwarding.Once);

    /// <summary>The leader's address for this kind of connection.</summary>
    public required HostAndPort Address { get; init; }

    /// <summary>The certificates; null for clear text.</summary>
    public required TlsContext? Tls { get; init; }

    /// <summary>The addresses of the leader's name, as soon as they are known.</summary>
    public required Task<IPAddress[]> Addresses { get; init; }

    /// <summary>Whether the connection still needs <see cref="Step"/> and <see cref="Tick"/>.</summary>
    public bool IsOpen { get; private set; } = true;

    /// <summary>The reason why the leader cannot be reached, or null. The client's waiting request gets it as its error.</summary>
    public string? Problem { get; private set; }

    /// <summary>Whether no reply is awaited.</summary>
    public bool IsQuiet => Problem is not null || (_isConnected && Exchange.OwedCount == 0);

    /// <summary>Whether the leader watches keys for the client.</summary>
    public bool Watches { get; set; }

    /// <summary>Whether receiving pauses, because the client does not read its replies.</summary>
    private bool Rests => !_watched.HasFlag(Readiness.Read);

    private long Now => server.State.RealNow;

    /// <summary>Whether the connection still has the right leader, encryption and user for its client.</summary>
    public bool Suits(Member member, bool needsTls) => LeadsTo(member) && (Tls is not null || !needsTls) && _user == session.User.Name;

    /// <summary>Takes the next step towards the client's protocol and database.</summary>
    /// <returns>True if the connection can take a request or has failed. Otherwise the client is held until then.</returns>
    public bool TryPrepare()
    {
        var isPrepared = _isConnected && Exchange.IsPreparedFor(session.Version, session.Database);
        if (Problem is not null || (isPrepared && Exchange.OwedCount < MaxOwed && Exchange.Unsent.Length <= MaxUnsentBytes))
        {
            return true;
        }

        if (_isConnected && !isPrepared)
        {
            Exchange.Prepare(session.Version, session.Database, server.Settings.MemberCredentials, _user);
            NoteAsked();
        }

        HoldClient(untilOwed: isPrepared ? MaxOwed / 2 : 0);
        return false;
    }

    /// <summary>Begins the wait for a reply, unless an earlier one is awaited.</summary>
    public void NoteAsked() => _waitsSince = Exchange.OwedCount == 1 ? Now : _waitsSince;

    /// <summary>Holds the client's next request until at most so many replies are owed.</summary>
    public void HoldClient(int untilOwed)
    {
        _resumesAt = untilOwed;
        ClientHolds.Hold(session, Hold.Group);
    }

    /// <summary>Sends the requests of this round, or begins to connect. The leader's name has been resolved.</summary>
    public void Step(NameResolver resolver)
    {
        if (_isConnected)
        {
            Send(_socket!);
        }
        else if (_socket is null)
        {
            Connect(resolver);
        }
    }

    public void Serve(Readiness readiness, Span<byte> buffer)
    {
        if (_socket is not { } socket)
        {
            return;
        }

        if (!_isConnected)
        {
            FinishConnecting(socket, readiness);
            return;
        }

        if (readiness.HasFlag(Readiness.Write))
        {
            _isBlocked = false;
            Send(socket);
        }

        if (readiness.HasFlag(Readiness.Read) && _socket is not null)
        {
            Receive(socket, buffer);
        }
    }

    /// <summary>Ends the connection if its leader does not answer, and resumes it after a rest.</summary>
    /// <param name="current">The present leader, or null.</param>
    /// <param name="latest">The last leader that was known, and the time since which it is.</param>
    public void Tick(Member? current, (ulong Id, long Since) latest)
    {
        if (Problem is not null)
        {
            if (!LeadsTo(current) || Now - _waitsSince > _settings.LeaderlessMilliseconds)
            {
                IsOpen = false;
                Resume();
            }
        }
        else if (Rests)
        {
            _waitsSince = Now;
            Watch();
        }
        else if (!IsQuiet && IsLate(latest))
        {
            Fail("it does not answer");
        }
    }

    /// <summary>Ends a busy connection. The client gets errors for the owed replies, and resumes.</summary>
    public void Fail(string problem)
    {
        var wasPrepared = _isConnected && Exchange is { IsPreparing: false, Refusal: null };
        var (unknown, notAsked) = Exchange.End();
        statistics.FailedReplies += unknown;
        statistics.FailedRequests += notAsked;
        Close();
        if (!wasPrepared)
        {
            // The client's request still waits, and gets the reason.
            Problem = problem;
            GroupSession.Of(session).Proxy = this;

            // An unreachable leader may be dead, and another one elected soon. Without the proxy, clients look for it themselves.
            IsOpen = !_isConnected && _settings.IsProxy;
        }

        if (!IsOpen)
        {
            Resume();
        }
    }

    /// <summary>Closes a connection on which nothing is under way, or whose client has gone.</summary>
    public void Close()
    {
        if (_socket is not null)
        {
            server.Poller.Remove(_socket, _token);
            _socket.Dispose();
            _socket = null;
        }

        IsOpen = false;
        GroupSession.Of(session).Proxy = null;

        // Changes of the watched keys would go unnoticed from now on.
        session.Kept<KeyWatch>().IsBroken |= Watches;
    }

    private bool LeadsTo(Member? member) => member?.Id == leader.Id && member.Client == leader.Client;

    private bool IsLate((ulong Id, long Since) latest) => latest.Id != 0 && latest.Id != leader.Id
        ? !_isConnected || Now - Math.Max(_waitsSince, latest.Since) > ElectionTimeouts * _settings.ElectionMilliseconds
        : !Exchange.MayTakeLong && Now - _waitsSince > _settings.ProxyMilliseconds;

    private void Connect(NameResolver resolver)
    {
        try
        {
            var socket = server.Machine.Network.Connecting(new IPEndPoint(resolver.TakeAddress(Addresses), Address.Port));
            socket = Tls is null ? socket : new TlsSocket(socket, Tls, TlsRole.DialsMember, Address.Host);

            // BLPOP has no deadline, so only keep-alives find a leader that has vanished.
            socket.KeepAlive(Math.Max(1, _settings.ProxyMilliseconds / 1000));
            (_socket, _isBlocked) = (socket, true);
            server.Poller.Add(socket, _token);
            Watch();
        }
        catch (IOException problem)
        {
            Fail(problem.Message);
        }
    }

    private void FinishConnecting(INetworkSocket socket, Readiness readiness)
    {
        if (socket.ConnectProblem() is { } problem)
        {
            Fail(problem.Message);
        }
        else if (readiness.HasFlag(Readiness.Write))
        {
            (_isConnected, _isBlocked) = (true, false);
            Watch();
            Resume();
        }
    }

    /// <summary>Sends what there is room for; the rest follows when the poller reports more.</summary>
    private void Send(INetworkSocket socket)
    {
        for (var total = 0; !_isBlocked && !Exchange.Unsent.IsEmpty;)
        {
            var sent = total < MaxRoundBytes ? socket.Send(Exchange.Unsent) : 0;
            if (sent < 0)
            {
                Fail(socket.TlsProblem ?? "the connection is broken");
                return;
            }

            Exchange.Sent(sent);
            total += sent;
            _isBlocked = sent == 0;

            // A leader that takes bytes is alive.
            _waitsSince = sent > 0 ? Now : _waitsSince;
        }

        Watch();
        ResumeWhenDue();
    }

    private void Receive(INetworkSocket socket, Span<byte> buffer)
    {
        var count = socket.Receive(buffer);
        if (count == 0 && IsQuiet)
        {
            Close();
        }
        else if (count >= 0)
        {
            _waitsSince = Now;
            if ((count == 0 ? socket.TlsProblem ?? "it has closed the connection" : TakeIn(buffer[..count])) is { } problem)
            {
                Fail(problem);
                return;
            }

            Watch();
            ResumeWhenDue();
        }
    }

    /// <summary>Feeds bytes to the exchange. Returns the reason to end the connection, or null.</summary>
    private string? TakeIn(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Exchange.Feed(bytes);
            return Exchange.Refusal;
        }
        catch (RespProtocolException malformed)
        {
            return malformed.Message;
        }
    }

    private void ResumeWhenDue()
    {
        if (_resumesAt >= Exchange.OwedCount && Exchange.Unsent.Length <= MaxUnsentBytes)
        {
            Resume();
        }
    }

    private void Resume()
    {
        if (_resumesAt is not null)
        {
            _resumesAt = null;
            server.Holds.Release(session, Hold.Group);
        }
    }

    /// <summary>Updates the poller. Receiving pauses while the client's output is full.</summary>
    private void Watch()
    {
        // A client that is held may be unable to read before it has sent its whole pipeline.
        var isSlow = session.IsWriteBlocked && session.OutputBytes > server.Budget.ClientBytes(server.Sessions.Count)
            && (session.Holds == Hold.None || !server.Pipelines.TryAcquire(session));
        var reads = isSlow || session.OutputBytes > server.Budget.PipelineBytes ? Readiness.None : Readiness.Read;
        var wanted = _isBlocked ? reads | Readiness.Write : reads;
        if (_socket is not null && wanted != _watched)
        {
            _watched = wanted;
            server.Poller.Watch(_socket, _token, wanted);
        }
    }
}
