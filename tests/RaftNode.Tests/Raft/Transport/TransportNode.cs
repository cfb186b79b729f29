using System.Collections.Concurrent;
using System.Net;
using System.Text;
using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Runs a peer transport on its own thread and poller, using real loopback sockets.</summary>
internal sealed class TransportNode : IPeerEvents, IDisposable
{
    private const int MaxWaitMilliseconds = 1000;

    private readonly ConcurrentQueue<Action<PeerTransport>> _posted = new();
    private readonly IPoller _poller;
    private readonly PeerTransport _transport;
    private readonly Thread _thread;
    private readonly long _start = TimeProvider.System.GetTimestamp();
    private volatile bool _isStopping;
    private volatile Exception? _error;

    public TransportNode(ulong id, int port = 0, Func<TransportSettings, TransportSettings>? change = null, INetwork? network = null)
    {
        var settings = new TransportSettings { Cluster = "tests", Id = id, Secret = Encoding.UTF8.GetBytes("a secret") };
        settings = change is null ? settings : change(settings);
        network ??= INetwork.Default;
        Id = id;
        _poller = network.CreatePoller();
        _transport = new PeerTransport(settings, network, _poller, this, Log);
        Port = _transport.Listeners.Listen(new IPEndPoint(IPAddress.Loopback, port));
        _thread = new Thread(Run) { IsBackground = true, Name = $"transport {id}" };
        _thread.Start();
    }

    public ulong Id { get; }

    public int Port { get; }

    public RecordedLog Log { get; } = new();

    public ConcurrentQueue<RaftMessage> Received { get; } = new();

    public ConcurrentQueue<ulong> Unreachables { get; } = new();

    public ConcurrentQueue<ulong> Exited { get; } = new();

    /// <summary>Gets a callback that runs on the transport thread about every 10 milliseconds.</summary>
    public Action<PeerTransport>? OnTick { get; init; }

    /// <summary>Gets a callback that runs on the transport thread for each received message.</summary>
    public Action<PeerTransport, RaftMessage>? OnMessage { get; init; }

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_start);

    /// <summary>Queues an action to run on the transport thread.</summary>
    public void Post(Action<PeerTransport> action)
    {
        _posted.Enqueue(action);
        _poller.Wake();
    }

    public void Send(RaftMessage message) => Post(transport => transport.Send(message));

    public void SetMembers(MemberSet members, bool areLatest = false) => Post(transport => transport.SetMembers(members, areLatest));

    /// <summary>Returns the transport's statistics for a peer, or null if the peer is unknown.</summary>
    public PeerStatistics? GetStatistics(ulong id)
    {
        PeerStatistics? statistics = null;
        using var isTaken = new ManualResetEventSlim();
        Post(transport =>
        {
            statistics = transport.Statistics.SingleOrDefault(peer => peer.Id == id);
            isTaken.Set();
        });
        Assert.True(isTaken.Wait(TimeSpan.FromSeconds(30)), $"The transport thread of node {Id} is not responding: {_error}");
        return statistics;
    }

    public bool IsConnectedWith(ulong id) => GetStatistics(id)?.State == PeerState.Connected;

    /// <summary>Blocks the transport thread until the returned object is disposed.</summary>
    public Freeze Freeze()
    {
        var freeze = new Freeze();
        Post(_ => freeze.Hold());
        freeze.AwaitHold();
        return freeze;
    }

    void IPeerEvents.OnMessage(RaftMessage message)
    {
        Received.Enqueue(message);
        OnMessage?.Invoke(_transport, message);
    }

    void IPeerEvents.OnUnreachable(ulong id) => Unreachables.Enqueue(id);

    void IPeerEvents.OnExited(ulong id) => Exited.Enqueue(id);

    public void Dispose()
    {
        _isStopping = true;
        _poller.Wake();
        _thread.Join();
        _transport.Dispose();
        _poller.Dispose();
        Assert.Null(_error);
    }

    private void Run()
    {
        try
        {
            var ready = new (int Token, Readiness Readiness)[64];
            var nextTick = TimeSpan.Zero;
            while (!_isStopping)
            {
                var count = _poller.Wait(ready, Milliseconds());
                for (var i = 0; i < count; i++)
                {
                    Assert.True(PeerTransport.Owns(ready[i].Token));
                    _transport.Ready(ready[i].Token, ready[i].Readiness, Now);
                }

                while (_posted.TryDequeue(out var action))
                {
                    action(_transport);
                }

                if (OnTick is not null && Now >= nextTick)
                {
                    nextTick = Now + TimeSpan.FromMilliseconds(10);
                    OnTick(_transport);
                }

                _transport.Advance(Now);
                _transport.Flush(Now);
            }
        }
        catch (Exception exception)
        {
            _error = exception;
        }
    }

    private int Milliseconds()
    {
        var wait = _transport.NextDeadline - Now ?? TimeSpan.MaxValue;
        return (int)Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 0, OnTick is null ? MaxWaitMilliseconds : 5);
    }
}

/// <summary>Blocks a thread until this object is disposed.</summary>
internal sealed class Freeze : IDisposable
{
    private readonly ManualResetEventSlim _isHeld = new();
    private readonly ManualResetEventSlim _isOver = new();

    public void Hold()
    {
        _isHeld.Set();
        _isOver.Wait();
    }

    public void AwaitHold() => _isHeld.Wait();

    public void Dispose() => _isOver.Set();
}
