using System.Net;
using System.Net.Sockets;
using RaftNode.Network;

namespace RaftNode.Transport.Connections;

/// <summary>Accepts the connections of other members.</summary>
internal sealed class PeerListeners(
    INetwork network,
    IPoller poller,
    int firstToken,
    TransportSettings settings,
    ConnectionTable connections,
    ConnectionService service,
    TransportJournal journal) : IDisposable
{
    /// <summary>More addresses than a machine is reached by.</summary>
    public const int MaxListeners = 16;

    /// <summary>Accepted in one round, so that a storm of connections does not hold up those that are here.</summary>
    private const int MaxAccepts = 64;

    /// <summary>Connections that the system keeps until they are accepted.</summary>
    private const int Backlog = 128;

    /// <summary>The time for which a listener rests for want of descriptors.</summary>
    private static readonly TimeSpan RestTime = TimeSpan.FromMilliseconds(100);

    private readonly List<IListener> _listeners = [];
    private TimeSpan? _restsUntil;

    /// <summary>The time at which the listeners that rest try again, or null.</summary>
    public TimeSpan? Deadline => _restsUntil;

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
            var listener = network.Accepting(socket, path: null);
            poller.Add(listener, firstToken + _listeners.Count);
            _listeners.Add(listener);
            return ((IPEndPoint)socket.LocalEndPoint!).Port;
        }
        catch (SocketException problem)
        {
            throw new IOException(
                $"Other members cannot connect at {endpoint}: {problem.Message}. Another raft.port may be free.", problem);
        }
    }

    public bool Owns(int token) => token >= firstToken && token < firstToken + _listeners.Count;

    public void Accept(int token, TimeSpan now)
    {
        for (var i = 0; i < MaxAccepts; i++)
        {
            switch (_listeners[token - firstToken].TryAccept(out var socket))
            {
                case AcceptOutcome.Accepted:
                    Admit(socket!, now);
                    break;
                case AcceptOutcome.Exhausted:
                    journal.AcceptFailed(now);
                    _restsUntil = now + RestTime;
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
        if (now >= _restsUntil)
        {
            _restsUntil = null;
            WatchAll(Readiness.Read);
        }
    }

    public void Dispose()
    {
        for (var i = 0; i < _listeners.Count; i++)
        {
            poller.Remove(_listeners[i], firstToken + i);
            _listeners[i].Dispose();
        }

        _listeners.Clear();
    }

    private void WatchAll(Readiness readiness)
    {
        for (var i = 0; i < _listeners.Count; i++)
        {
            poller.Watch(_listeners[i], firstToken + i, readiness);
        }
    }

    private void Admit(INetworkSocket socket, TimeSpan now)
    {
        // Silent connections must not keep members out, so the oldest is closed.
        var unproven = connections.All.Where(connection => connection is { IsDialed: false, Phase: ConnectionPhase.Handshaking }).ToList();
        if (unproven.Count >= settings.MaxUnproven)
        {
            service.Close(unproven.MinBy(connection => (connection.PhaseAt, connection.Token))!, "too many are unauthenticated", now);
        }

        socket.LimitUnsent(settings.MaxUnsentBytes);
        service.Open(socket, dialed: null, now);
    }
}
