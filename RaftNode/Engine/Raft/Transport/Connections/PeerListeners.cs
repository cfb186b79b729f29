using System.Net;
using System.Net.Sockets;
using RaftNode.Network;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Accepts inbound connections from peers.</summary>
internal sealed class PeerListeners(PeerContext context) : IDisposable
{
    /// <summary>The maximum number of addresses on which the node can listen for peers.</summary>
    public const int MaxListeners = 16;

    /// <summary>
    /// The maximum number of connections accepted per event loop iteration. The limit keeps a connection storm from starving existing
    /// connections.
    /// </summary>
    private const int MaxAccepts = 64;

    /// <summary>The maximum length of the listening socket's queue of pending connections.</summary>
    private const int Backlog = 128;

    /// <summary>How long to pause accepting connections after the process runs out of file descriptors.</summary>
    private static readonly TimeSpan PauseDuration = TimeSpan.FromMilliseconds(100);

    private readonly List<IListener> _listeners = [];

    /// <summary>Gets the time at which paused listeners resume, or null if they aren't paused.</summary>
    public TimeSpan? PausedUntil { get; private set; }

    /// <summary>Starts listening for peer connections on an endpoint.</summary>
    /// <returns>The bound port, which the operating system assigns if the endpoint specifies port 0.</returns>
    /// <exception cref="IOException">The port is in use, or the address doesn't belong to this machine.</exception>
    public int Listen(IPEndPoint endpoint)
    {
        if (_listeners.Count == MaxListeners)
        {
            throw new IOException($"Cannot listen for Raft peers on more than {MaxListeners} addresses.");
        }

        try
        {
            var socket = ListeningSocket.CreateTcp(endpoint, Backlog);
            var listener = context.Network.CreateListener(socket, path: null);
            context.Poller.Add(listener, PeerTransport.FirstToken + _listeners.Count);
            _listeners.Add(listener);
            return ((IPEndPoint)socket.LocalEndPoint!).Port;
        }
        catch (SocketException exception)
        {
            throw new IOException(
                $"Could not listen for Raft peers on {endpoint}: {exception.Message}. Try a different raft.port.", exception);
        }
    }

    public bool Owns(int token) => token >= PeerTransport.FirstToken && token < PeerTransport.FirstToken + _listeners.Count;

    public void Accept(int token, TimeSpan now)
    {
        for (var i = 0; i < MaxAccepts; i++)
        {
            switch (_listeners[token - PeerTransport.FirstToken].TryAccept(out var socket))
            {
                case AcceptResult.Accepted:
                    Admit(socket!, now);
                    break;
                case AcceptResult.Exhausted:
                    context.Throttled("accept failed", now)?.PeerAcceptFailed();
                    PausedUntil = now + PauseDuration;
                    WatchAll(Readiness.None);
                    return;
                default:
                    return;
            }
        }
    }

    /// <summary>Resumes accepting connections if the pause has ended.</summary>
    public void Advance(TimeSpan now)
    {
        if (now >= PausedUntil)
        {
            PausedUntil = null;
            WatchAll(Readiness.Read);
        }
    }

    public void Dispose()
    {
        for (var i = 0; i < _listeners.Count; i++)
        {
            context.Poller.Remove(_listeners[i], PeerTransport.FirstToken + i);
            _listeners[i].Dispose();
        }

        _listeners.Clear();
    }

    private void WatchAll(Readiness readiness)
    {
        for (var i = 0; i < _listeners.Count; i++)
        {
            context.Poller.Watch(_listeners[i], PeerTransport.FirstToken + i, readiness);
        }
    }

    private void Admit(INetworkSocket socket, TimeSpan now)
    {
        // At the limit, close the oldest unauthenticated connection so that idle connections can't lock out real peers.
        var unauthenticated = context.Connections.Where(pair => pair.Value is { IsDialed: false, Phase: ConnectionPhase.Handshaking })
            .ToList();
        if (unauthenticated.Count >= context.Settings.MaxUnauthenticated)
        {
            unauthenticated.MinBy(pair => (pair.Value.PhaseAt, pair.Key)).Value.Fail("there are too many unauthenticated connections", now);
        }

        socket.LimitUnsent(context.Settings.MaxUnsentBytes);
        context.Open(socket, dialed: null, now);
    }
}
