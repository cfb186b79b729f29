using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Models one end of a TCP connection. Messages arrive in order, and wait while the link is cut.</summary>
internal sealed class Socket
{
    private readonly string _address;
    private Queue<Action?>? _unsent;
    private long _lastArrival;
    private bool _hasVanished;

    private Socket(SimulatedNode node, Process process)
    {
        (Node, Process, Peer, _address) = (node, process, this, node.Address);
        LastReceived = node.World.Scheduler.Now;
        node.Sockets.Add(this);
    }

    public SimulatedNode Node { get; }

    public Process Process { get; }

    public Socket Peer { get; private set; }

    public bool IsOpen { get; private set; } = true;

    /// <summary>Gets or sets the action that runs when the other end closes or resets the connection.</summary>
    public Action? Closed { get; set; }

    /// <summary>Gets the time at which the last message arrived, or at which the connection was opened.</summary>
    public long LastReceived { get; private set; }

    private Network Network => Node.World.Network;

    public static Socket Connect(SimulatedNode from, Process client, SimulatedNode to, Process server)
    {
        var socket = new Socket(from, client) { Peer = new(to, server) };
        socket.Peer.Peer = socket;
        return socket;
    }

    /// <summary>Sends a message, which is an action that runs in the process at the other end.</summary>
    public void Send(Action message)
    {
        if (IsOpen)
        {
            Transmit(message);
        }
    }

    public void Close()
    {
        if (IsOpen)
        {
            Release();
            Transmit(null);
        }
    }

    /// <summary>Ends the connection without telling the other end, as when a machine loses power.</summary>
    public void Vanish()
    {
        _hasVanished = true;
        Release();
    }

    /// <summary>Resets the connection at this end.</summary>
    public void Reset()
    {
        if (IsOpen)
        {
            Release();
            Closed?.Invoke();
        }
    }

    public void Retransmit()
    {
        var messages = _unsent!;
        _unsent = null;

        // Nothing retransmits the packets of a container that no longer exists.
        while (!_hasVanished && (Process.IsAlive || Node.Address == _address && Node.IsRunning) && messages.TryDequeue(out var message))
        {
            Transmit(message);
        }
    }

    private void Release()
    {
        IsOpen = false;
        Node.Sockets.Remove(this);
    }

    /// <summary>Sends a message, or the end of the stream if it's null.</summary>
    private void Transmit(Action? message)
    {
        if (_unsent is null && Network.IsCut(Node, Peer.Node))
        {
            _unsent = [];
            Network.Stall(this);
        }

        if (_unsent is not null)
        {
            _unsent.Enqueue(message);
            return;
        }

        var scheduler = Network.Scheduler;
        _lastArrival = Math.Max(_lastArrival, scheduler.Now + Network.GetLatency(Node, Peer.Node));
        scheduler.After(_lastArrival - scheduler.Now, () => Deliver(message));
    }

    private void Deliver(Action? message)
    {
        if (Peer.IsOpen)
        {
            Peer.LastReceived = message is null ? Peer.LastReceived : Network.Scheduler.Now;
            Peer.Process.Run(message ?? Peer.Reset);
        }
        else if (IsOpen && Network.Reach(Node, Peer._address) is not null)
        {
            // Whichever node has the address now doesn't know the connection.
            Process.After(Network.GetLatency(Peer.Node, Node), Reset);
        }
    }
}
