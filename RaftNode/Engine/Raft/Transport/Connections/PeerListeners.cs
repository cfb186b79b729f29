using System.Net;
using System.Net.Sockets;
using RaftNode.Network;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Accepts the connections of other members.</summary>
internal sealed class PeerListeners(PeerContext context) : IDisposable
{
    /// <summary>A machine is reached by fewer addresses than this.</summary>
    public const int MaxListeners = 16;

    /// <summary>The most accepts in one round, so that a storm of connections does not hold up the open ones.</summary>
    private const int MaxAccepts = 64;

    /// <summary>Connections that the system keeps until they are accepted.</summary>
    private const int Backlog = 128;

    /// <summary>The time for which a listener rests for want of descriptors.</summary>
    private static readonly TimeSpan RestTime = TimeSpan.FromMilliseconds(100);

    private readonly List<IListener> _listeners = [];

    /// <summary>The time at which the listeners that rest try again, or null.</summary>
    public TimeSpan? RestsUntil { get; private set; }

    /// <summary>Accepts connections at an address.</summary>
    /// <returns>The port, which the system chooses when 0 was asked for.</returns>
    /// <exception cref="IOException">The port is taken, or the address is not this machine's.</exception>
    public int Listen(IPEndPoint endpoint)
    {
        if (_listeners.Count == MaxListeners)
        {
            throw new IOException($"Other members can be listened for at {MaxListeners} addresses and no more.");
        }

        try
        {
            var socket = ListeningSocket.OfTcp(endpoint, Backlog);
            var listener = context.Network.Accepting(socket, path: null);
            context.Poller.Add(listener, PeerTransport.FirstToken + _listeners.Count);
            _listeners.Add(listener);
            return ((IPEndPoint)socket.LocalEndPoint!).Port;
        }
        catch (SocketException problem)
        {
            throw new IOException(
                $"Other members cannot connect at {endpoint}: {problem.Message}. Another raft.port may be free.", problem);
        }
    }

    public bool Owns(int token) => token >= PeerTransport.FirstToken && token < PeerTransport.FirstToken + _listeners.Count;

    public void Accept(int token, TimeSpan now)
    {
        for (var i = 0; i < MaxAccepts; i++)
        {
            switch (_listeners[token - PeerTransport.FirstToken].TryAccept(out var socket))
            {
                case AcceptOutcome.Accepted:
                    Admit(socket!, now);
                    break;
                case AcceptOutcome.Exhausted:
                    context.Throttled("accept failed", now)?.PeerAcceptFailed();
                    RestsUntil = now + RestTime;
                    WatchAll(Readiness.None);
                    return;
                default:
                    return;
            }
        }
    }

    /// <summary>Lets the listeners that rested try again, if it is time.</summary>
    public void Advance(TimeSpan now)
    {
        if (now >= RestsUntil)
        {
            RestsUntil = null;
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
        // Silent connections must not keep members out, so the oldest is closed.
        var unproven = context.Connections.Where(pair => pair.Value is { IsDialed: false, Phase: ConnectionPhase.Handshaking }).ToList();
        if (unproven.Count >= context.Settings.MaxUnproven)
        {
            unproven.MinBy(pair => (pair.Value.PhaseAt, pair.Key)).Value.Fail("too many are unauthenticated", now);
        }

        socket.LimitUnsent(context.Settings.MaxUnsentBytes);
        context.Open(socket, dialed: null, now);
    }
}
