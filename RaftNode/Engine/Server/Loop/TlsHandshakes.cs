using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Loop;

/// <summary>Tracks the connections on <c>tls-port</c> that haven't completed their TLS handshake. All times are in milliseconds.</summary>
internal sealed class TlsHandshakes(IPoller poller, ServerSettings settings, ILogger log) : IDisposable
{
    public const int FirstToken = SessionTable.FirstListenerToken + TokenCount;

    /// <summary>
    /// The TLS handshake timeout, in milliseconds. It exceeds typical client connect timeouts and allows for several lost packets.
    /// </summary>
    public const int TimeoutMilliseconds = 10_000;

    private const int TokenCount = 1 << 28;

    /// <summary>
    /// The lower bound for the limit on concurrent handshakes, which is otherwise <c>maxclients</c>. It lets excess clients complete the
    /// handshake and receive an error when <c>maxclients</c> is low.
    /// </summary>
    private const int MinLimit = 128;

    private readonly Dictionary<int, (TlsSocket Socket, string Address)> _pending = [];
    private readonly Queue<(int Token, long Deadline)> _byAge = [];
    private readonly HandshakeFailureLogger _failures = new(log, "tls-port");
    private int _next;

    public void Begin(INetworkSocket accepted, long now)
    {
        // At the limit, drop the oldest pending handshake, so that unresponsive connections can't lock out new clients.
        while (_pending.Count >= Math.Max(MinLimit, settings.MaxClients))
        {
            Reject(_byAge.Dequeue().Token, "the number of pending handshakes exceeds maxclients", now);
        }

        _next = (_next + 1) % TokenCount;
        var (token, socket) = (FirstToken + _next, new TlsSocket(accepted, settings.TlsConfiguration!, TlsRole.AcceptsClient));
        _pending.Add(token, (socket, accepted.RemoteAddress));
        _byAge.Enqueue((token, now + TimeoutMilliseconds));
        poller.Add(socket, token);
    }

    /// <summary>
    /// Completes a handshake that the poller has reported. Returns the socket if the handshake succeeded, or null otherwise.
    /// </summary>
    public TlsSocket? Complete(int token, long now)
    {
        if (_pending.GetValueOrDefault(token).Socket is { TlsError: { } error } failed)
        {
            Reject(token, failed.HasReceivedData ? error : null, now);
        }

        return Take(token)?.Socket;
    }

    public void CloseTimedOut(long now)
    {
        while (_byAge.TryPeek(out var oldest) && (oldest.Deadline <= now || !_pending.ContainsKey(oldest.Token)))
        {
            Reject(_byAge.Dequeue().Token, $"the handshake timed out after {TimeoutMilliseconds / 1000} seconds", now);
        }
    }

    public void Dispose()
    {
        foreach (var (socket, _) in _pending.Values)
        {
            socket.Dispose();
        }
    }

    private (TlsSocket Socket, string Address)? Take(int token)
    {
        if (!_pending.Remove(token, out var pending))
        {
            return null;
        }

        poller.Remove(pending.Socket, token);
        return pending;
    }

    private void Reject(int token, string? error, long now)
    {
        if (Take(token) is var (socket, address))
        {
            socket.Dispose();
            if (error is not null)
            {
                _failures.Add(address, error, now);
            }
        }
    }
}
