using System.Net;
using System.Net.Sockets;
using RaftNode.Network;

namespace Simulation.World;

/// <summary>A poller for simulated sockets. It never blocks, because the simulation controls the passage of time.</summary>
/// <param name="wake">Schedules an event loop iteration on the machine.</param>
internal sealed class SimulatedPoller(Action wake) : IPoller
{
    private readonly SortedDictionary<int, (SimulatedSocket Socket, Readiness Wanted)> _watched = [];

    /// <summary>Gets a value indicating whether any watched socket is ready.</summary>
    public bool HasReady => _watched.Values.Any(watched => GetReadiness(watched) != Readiness.None);

    public void Add(IPollable socket, int token) => _watched.Add(token, ((SimulatedSocket)socket, Readiness.Read));

    public void Watch(IPollable socket, int token, Readiness readiness) => _watched[token] = ((SimulatedSocket)socket, readiness);

    public void Remove(IPollable socket, int token) => _watched.Remove(token);

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        var count = 0;
        foreach (var (token, watched) in _watched)
        {
            if (GetReadiness(watched) is not Readiness.None and var readiness && count < ready.Length)
            {
                ready[count++] = (token, readiness);
            }
        }

        return count;
    }

    public void Wake() => wake();

    public void Dispose()
    {
    }

    private static Readiness GetReadiness((SimulatedSocket Socket, Readiness Wanted) watched) =>
        watched.Wanted
        & ((watched.Socket.HasInput ? Readiness.Read : Readiness.None)
            | (watched.Socket.IsConnecting ? Readiness.None : Readiness.Write));
}

/// <summary>A simulated socket layer without listeners. The simulation passes client connections to the server directly.</summary>
/// <param name="poller">The poller that watches the sockets.</param>
/// <param name="connect">Opens a connection to another machine.</param>
internal sealed class SimulatedSockets(SimulatedPoller poller, Func<IPEndPoint, SimulatedSocket> connect) : INetwork
{
    public IPoller CreatePoller() => poller;

    public IListener CreateListener(Socket socket, string? path) =>
        throw new NotSupportedException("The simulation doesn't support listening sockets.");

    public INetworkSocket BeginConnect(IPEndPoint endpoint) => connect(endpoint);
}
