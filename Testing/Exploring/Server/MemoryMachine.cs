using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;

namespace RedisTopologies.Testing.Exploring.Server;

/// <summary>Provides the server with in-memory connections and a manually controlled clock.</summary>
internal sealed class MemoryMachine : TimeProvider, IMachine, INetwork, IPoller
{
    private readonly SortedList<int, (MemorySocket Socket, Readiness Wanted)> _sockets = [];

    /// <summary>Gets or sets the time for expirations and blocking commands, in Unix milliseconds.</summary>
    public long Now { get; set; } = System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Gets a value indicating whether the server has a request to read, or the rest of a large reply to send.</summary>
    public bool HasWork => Wait(stackalloc (int, Readiness)[1], milliseconds: 0) > 0;

    public TimeProvider Time => System;

    public TimeProvider TestClock => this;

    public INetwork Network => this;

    public bool OwnsProcess => false;

    public StartThread? SnapshotThread => null;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(Now);

    public Random CreateRandom() => new(0);

    public IRaftEnvironment CreateRaftEnvironment(IPoller poller, ILogger log) => new RaftEnvironment(this, poller, Time, log);

    public IPoller CreatePoller() => this;

    public IListener CreateListener(Socket socket, string? path) => throw new IOException("The explorer's server can't listen on a port.");

    public INetworkSocket BeginConnect(IPEndPoint endpoint) => throw new IOException("The explorer's server can't connect to another.");

    public void Add(IPollable socket, int token) => Watch(socket, token, Readiness.Read);

    public void Watch(IPollable socket, int token, Readiness readiness) => _sockets[token] = ((MemorySocket)socket, readiness);

    public void Remove(IPollable socket, int token) => _sockets.Remove(token);

    public int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds)
    {
        var count = 0;
        foreach (var (token, (socket, wanted)) in _sockets)
        {
            var readiness = socket.HasInput ? wanted : wanted & Readiness.Write;
            if (readiness != Readiness.None && count < ready.Length)
            {
                ready[count++] = (token, readiness);
            }
        }

        return count;
    }

    public void Wake()
    {
    }

    public void Dispose()
    {
    }
}
