using System.Collections.Concurrent;
using System.Net;
using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Channel;
using NodeAgent.Host.Common;
using TestServers;

namespace NodeAgent.Tests.Host;

/// <summary>Runs the real channel of one node on its own thread, with a core that records events.</summary>
internal sealed class TestPeer : IAgent, IAsyncDisposable
{
    public const string Secret = "node secret";

    private readonly PeerNetwork _network;
    private readonly string _name;

    private TestPeer(string name, int peerPort, string secret)
    {
        _name = name;
        _network = new(new(name, new(_ => secret)), _ => peerPort, _ => Resolve(), hints: null);
    }

    public EventLoop Loop { get; } = new("Test peer");

    public ConcurrentQueue<string> Disconnects { get; } = new();

    public ConcurrentQueue<Request> Requests { get; } = new();

    /// <summary>Gets the task that the replies to claims wait for.</summary>
    public TaskCompletionSource Claims { get; } = new();

    public Func<Task<IPAddress[]>> Resolve { get; set; } = () => Task.FromResult<IPAddress[]>([IPAddress.Loopback]);

    public static Task<TestPeer> StartAsync(string name, int port, int peerPort, string secret = Secret)
    {
        var peer = new TestPeer(name, peerPort, secret);
        return peer.Loop.CallAsync(() =>
        {
            peer._network.Start(peer, new(IPAddress.Loopback, port));
            return peer;
        });
    }

    public Task<NodeStatus?> AskAsync(string node, RequestKind kind = RequestKind.Status, TimeSpan? timeout = null) =>
        AskAsync(node, new Request(kind, _name), timeout);

    public Task<NodeStatus?> AskAsync(string node, Request request, TimeSpan? timeout = null) =>
        Loop.RunAsync(() => _network.AskAsync(node, request, timeout ?? Eventually.DefaultDeadline));

    public Task<string?> ExplainAsync(string node) => Loop.CallAsync(() => _network.ExplainFailure(node));

    public Task<IReadOnlyList<IPAddress>> LocateAsync(string node) => Loop.RunAsync(() => _network.LocateAsync(node));

    public async Task<NodeStatus> HandleAsync(Request request)
    {
        Requests.Enqueue(request);
        await (request.Kind == RequestKind.Claim ? Claims.Task : Task.CompletedTask);
        return new(_name, new("10.0.0.1", _name, 6379))
        {
            Vote = request.Ballot is null ? null : new(request.Ballot),
            Result = request.Command is null ? null : new(true, string.Join('|', request.Command)),
        };
    }

    public void OnDisconnected(string node) => Disconnects.Enqueue(node);

    public Task<int> RunAsync() => throw new NotSupportedException();

    public void Stop() => throw new NotSupportedException();

    /// <summary>Closes the sockets as an exit of the process would.</summary>
    public async ValueTask DisposeAsync() => await Loop.CallAsync(() =>
    {
        _network.Dispose();
        return true;
    });
}
