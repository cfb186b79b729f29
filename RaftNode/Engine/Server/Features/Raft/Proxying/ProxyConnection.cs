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

/// <summary>
/// A follower's connection to the leader on behalf of one client. It mirrors that client's protocol version, database and watched keys.
/// </summary>
internal sealed class ProxyConnection(Session session, Member leader, ServerCore server, ProxyStatistics statistics)
{
    /// <summary>The maximum number of pending replies per client. This is about as many as the leader sends in one round trip.</summary>
    private const int MaxPendingReplies = 4096;

    /// <summary>
    /// The maximum number of unsent bytes before the client is suspended. This bounds memory use when the leader is slow.
    /// </summary>
    private const int MaxUnsentBytes = 1 << 20;

    /// <summary>The maximum number of bytes sent for one client per event loop iteration, so that other clients aren't starved.</summary>
    private const int MaxBytesPerIteration = 1 << 20;

    /// <summary>
    /// The number of election timeouts to wait for replies from a deposed leader. By then, it has stepped down and sent its last replies.
    /// </summary>
    private const int ElectionTimeouts = 2;

    private readonly RaftHostSettings _settings = server.Configuration.Raft;
    private readonly int _token = IRaftService.FirstToken + session.Token;
    private readonly string _user = session.User.Name;
    private INetworkSocket? _socket;
    private Readiness _watched = Readiness.Read;
    private bool _isConnected;
    private bool _isBlocked;

    /// <summary>The time when the wait for the next reply started, in Unix milliseconds.</summary>
    private long _waitingSince = server.State.RealNow;

    /// <summary>The pending reply count at which the client is resumed, or null if this connection hasn't suspended the client.</summary>
    private int? _resumesAt;

    public ProxyExchange Exchange { get; } = new(
        () => server.Outputs.GetWriter(session), server.Outputs.Fail, isLastHop: RaftSession.Get(session).Forwarding == Forwarding.Once);

    /// <summary>Gets the leader's address, with the TLS or plaintext port that this connection uses.</summary>
    public required HostAndPort Address { get; init; }

    /// <summary>Gets the TLS context, or null for a plaintext connection.</summary>
    public required TlsConfiguration? Tls { get; init; }

    /// <summary>Gets a task that resolves the leader's host name to IP addresses.</summary>
    public required Task<IPAddress[]> Addresses { get; init; }

    /// <summary>Gets whether the connection is still active and needs calls to <see cref="Step"/> and <see cref="Tick"/>.</summary>
    public bool IsOpen { get; private set; } = true;

    /// <summary>Gets the reason why the leader can't be reached, or null. The client's waiting request fails with this error.</summary>
    public string? Error { get; private set; }

    /// <summary>Gets whether the connection has failed, or is connected and has no pending replies.</summary>
    public bool IsIdle => Error is not null || (_isConnected && Exchange.PendingCount == 0);

    /// <summary>Gets or sets whether the client has an active WATCH on the leader.</summary>
    public bool Watches { get; set; }

    /// <summary>Gets whether reading from the leader is paused because the client isn't reading its replies.</summary>
    private bool IsReadPaused => !_watched.HasFlag(Readiness.Read);

    private long Now => server.State.RealNow;

    /// <summary>
    /// Returns whether the connection can be reused, which requires the same leader, the same ACL user, and TLS if TLS is needed.
    /// </summary>
    public bool CanReuse(Member member, bool needsTls) =>
        IsConnectedTo(member) && (Tls is not null || !needsTls) && _user == session.User.Name;

    /// <summary>Advances connection setup until the protocol version and database match the client's.</summary>
    /// <returns>
    /// <see langword="true"/> if the connection can accept a request or has failed. Otherwise, the client is suspended until then.
    /// </returns>
    public bool TryPrepare()
    {
        var isPrepared = _isConnected && Exchange.IsPreparedFor(session.Version, session.Database);
        if (Error is not null || (isPrepared && Exchange.PendingCount < MaxPendingReplies && Exchange.Unsent.Length <= MaxUnsentBytes))
        {
            return true;
        }

        if (_isConnected && !isPrepared)
        {
            Exchange.Prepare(session.Version, session.Database, server.Settings.NodeCredentials, _user);
            StartReplyTimer();
        }

        HoldClient(maxPending: isPrepared ? MaxPendingReplies / 2 : 0);
        return false;
    }

    /// <summary>Starts the reply timeout for a request that was just queued, unless an earlier reply is still pending.</summary>
    public void StartReplyTimer() => _waitingSince = Exchange.PendingCount == 1 ? Now : _waitingSince;

    /// <summary>Suspends the client until the number of pending replies is at most <paramref name="maxPending"/>.</summary>
    public void HoldClient(int maxPending)
    {
        _resumesAt = maxPending;
        ClientHolds.Hold(session, Hold.Raft);
    }

    /// <summary>Sends the queued requests, or starts connecting. The leader's host name must already be resolved.</summary>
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

    /// <summary>
    /// Fails the connection if the leader's reply has timed out, and resumes reading if it was paused and the client has caught up.
    /// </summary>
    /// <param name="current">The current leader, or null if there is none.</param>
    /// <param name="latest">The ID of the last known leader and the time when it was first seen.</param>
    public void Tick(Member? current, (ulong Id, long Since) latest)
    {
        if (Error is not null)
        {
            if (!IsConnectedTo(current) || Now - _waitingSince > _settings.LeaderlessMilliseconds)
            {
                IsOpen = false;
                Resume();
            }
        }
        else if (IsReadPaused)
        {
            _waitingSince = Now;
            UpdatePoller();
        }
        else if (!IsIdle && IsTimedOut(latest))
        {
            Fail("timed out waiting for a reply");
        }
    }

    /// <summary>Aborts the connection. The client receives an error for each pending reply and is resumed.</summary>
    public void Fail(string error)
    {
        var wasPrepared = _isConnected && Exchange is { IsPreparing: false, HandshakeError: null };
        var (unknown, notSent) = Exchange.FailPending();
        statistics.FailedReplies += unknown;
        statistics.FailedRequests += notSent;
        Close();
        if (!wasPrepared)
        {
            // The client's request hasn't been forwarded yet. Store the error so that the request can fail with it.
            Error = error;
            RaftSession.Get(session).Proxy = this;

            // An unreachable leader may be down, so keep waiting for a new one. If the proxy is disabled, clients find the leader
            // themselves.
            IsOpen = !_isConnected && _settings.IsProxy;
        }

        if (!IsOpen)
        {
            Resume();
        }
    }

    /// <summary>Closes the connection. Call this method only if there are no pending replies or the client has disconnected.</summary>
    public void Close()
    {
        if (_socket is not null)
        {
            server.Poller.Remove(_socket, _token);
            _socket.Dispose();
            _socket = null;
        }

        IsOpen = false;
        RaftSession.Get(session).Proxy = null;

        // Changes to the watched keys can no longer be detected, so invalidate the client's WATCH.
        session.GetState<KeyWatch>().IsBroken |= Watches;
    }

    private bool IsConnectedTo(Member? member) => member?.Id == leader.Id && member.Client == leader.Client;

    private bool IsTimedOut((ulong Id, long Since) latest) => latest.Id != 0 && latest.Id != leader.Id
        ? !_isConnected || Now - Math.Max(_waitingSince, latest.Since) > ElectionTimeouts * _settings.ElectionMilliseconds
        : !Exchange.MayTakeLong && Now - _waitingSince > _settings.ProxyMilliseconds;

    private void Connect(NameResolver resolver)
    {
        try
        {
            var socket = server.Machine.Network.BeginConnect(new IPEndPoint(resolver.TakeAddress(Addresses), Address.Port));
            socket = Tls is null ? socket : new TlsSocket(socket, Tls, TlsRole.DialsNode, Address.Host);

            // Blocking commands such as BLPOP have no reply timeout, so only TCP keepalives can detect a dead leader.
            socket.KeepAlive(Math.Max(1, _settings.ProxyMilliseconds / 1000));
            (_socket, _isBlocked) = (socket, true);
            server.Poller.Add(socket, _token);
            UpdatePoller();
        }
        catch (IOException error)
        {
            Fail(error.Message);
        }
    }

    private void FinishConnecting(INetworkSocket socket, Readiness readiness)
    {
        if (socket.GetConnectError() is { } error)
        {
            Fail(error.Message);
        }
        else if (readiness.HasFlag(Readiness.Write))
        {
            (_isConnected, _isBlocked) = (true, false);
            UpdatePoller();
            Resume();
        }
    }

    /// <summary>Sends as much as the socket accepts. The rest is sent when the poller reports that the socket is writable.</summary>
    private void Send(INetworkSocket socket)
    {
        for (var total = 0; !_isBlocked && !Exchange.Unsent.IsEmpty;)
        {
            var sent = total < MaxBytesPerIteration ? socket.Send(Exchange.Unsent) : 0;
            if (sent < 0)
            {
                Fail(socket.TlsError ?? "the connection is broken");
                return;
            }

            Exchange.Sent(sent);
            total += sent;
            _isBlocked = sent == 0;

            // Progress in sending shows that the leader is alive, so restart the timeout.
            _waitingSince = sent > 0 ? Now : _waitingSince;
        }

        UpdatePoller();
        ResumeWhenDue();
    }

    private void Receive(INetworkSocket socket, Span<byte> buffer)
    {
        var count = socket.Receive(buffer);
        if (count == 0 && IsIdle)
        {
            Close();
        }
        else if (count >= 0)
        {
            _waitingSince = Now;
            if ((count == 0 ? socket.TlsError ?? "the leader closed the connection" : ProcessInput(buffer[..count])) is { } error)
            {
                Fail(error);
                return;
            }

            UpdatePoller();
            ResumeWhenDue();
        }
    }

    /// <summary>
    /// Passes received bytes to the protocol handler. Returns an error message if the connection must be closed, or null otherwise.
    /// </summary>
    private string? ProcessInput(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Exchange.Feed(bytes);
            return Exchange.HandshakeError;
        }
        catch (RespProtocolException malformed)
        {
            return malformed.Message;
        }
    }

    private void ResumeWhenDue()
    {
        if (_resumesAt >= Exchange.PendingCount && Exchange.Unsent.Length <= MaxUnsentBytes)
        {
            Resume();
        }
    }

    private void Resume()
    {
        if (_resumesAt is not null)
        {
            _resumesAt = null;
            server.Holds.Release(session, Hold.Raft);
        }
    }

    /// <summary>
    /// Updates the events that the poller watches on the socket. Reading is paused while the client's output buffer is full.
    /// </summary>
    private void UpdatePoller()
    {
        // A suspended client may not read any replies until it has sent its whole pipeline, so keep buffering for it if the budget allows.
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
