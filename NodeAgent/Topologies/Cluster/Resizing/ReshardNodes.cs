using System.Collections.Concurrent;
using System.Globalization;
using NodeAgent.Core;
using NodeAgent.Core.Nodes;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Modes.Cluster;
using RedisLib.Resp;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Gives the resharding code access to the servers. Unlike the core, that code calls it from any thread.</summary>
/// <param name="node">This node.</param>
/// <param name="servers">The servers that take part.</param>
/// <param name="handOver">Makes a replica the primary, and returns an error, or null. It's called on the core's thread.</param>
internal sealed class ReshardNodes(Node node, IReadOnlyList<ClusterServer> servers, Func<ClusterNodeReport, Task<string?>> handOver)
    : IReshardNodes
{
    /// <summary>The timeout for a pipeline that transfers no large key.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The time after which a server counts as down. It allows for a server that is busy with a migration.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The temporary ACL user with which a Valkey source sends slots to a target.</summary>
    private const string ExportUser = "topology-export";

    private readonly INodeHost _host = node.Host;
    private readonly string _exportPassword = node.Host.DeriveSecret($"{ExportUser} {node.Host.CreateId()}");
    private readonly ConcurrentQueue<Action> _calls = new();
    private volatile bool _isAborted;
    private volatile bool _hasLostNode;

    public TimeProvider Time => _host.Time;

    public long? ContainerLimit { get; } = node.Host.MemoryLimit;

    public string TransferUser => Credentials.AgentUser;

    /// <summary>Gets a value indicating whether a server has stopped responding. It may come back with another address.</summary>
    public bool HasLostNode => _hasLostNode;

    public RedisEndpoint GetTransferEndpoint(RedisEndpoint server) =>
        Find(server).GetAddress(node.Settings).PeerTlsPort is > 0 and var port ? server with { Port = port } : server;

    /// <inheritdoc/>
    /// <remarks>Valkey uses the source's replication credentials, which any client can read. They must not be the agents' own.</remarks>
    public async Task AuthorizeExportAsync(SlotMove move)
    {
        await this.RunAsync(move.Target, RedisCommand.Create(
            "ACL", "SETUSER", ExportUser, "reset", "on", $"#{Credentials.Hash(_exportPassword)}", "~*", "+@all", "-psync", "-sync"));

        // A source that has stepped down needs its own credentials. It rejects the no-op write, which discards the transaction.
        await this.RunAsync(move.Source, [
            RedisCommand.Create("MULTI"),
            RedisCommand.Create("FUNCTION", "DELETE", ""),
            RedisCommand.Create("CONFIG", "SET", "masteruser", ExportUser, "masterauth", _exportPassword),
            RedisCommand.Create("EXEC"),
        ]);
    }

    public Task RevokeExportsAsync() =>
        Task.WhenAll(servers.Select(server => server.RunAsync(_host, RedisCommand.Create("ACL", "DELUSER", ExportUser))));

    public ClusterServer Find(RedisEndpoint endpoint) => servers.First(server => server.Endpoint == endpoint);

    /// <summary>Makes all further calls fail, which has the same effect as a crash.</summary>
    public void Abort()
    {
        _isAborted = true;
        RunQueuedCalls();
    }

    /// <summary>Starts the calls that are waiting for the core's thread.</summary>
    public void RunQueuedCalls()
    {
        while (_calls.TryDequeue(out var call))
        {
            call();
        }
    }

    /// <summary>Queues a call that needs the core's thread.</summary>
    public Task<T> RunOnCoreAsync<T>(Func<Task<T>> call)
    {
        var started = new TaskCompletionSource<Task<T>>();
        _calls.Enqueue(() => started.SetResult(_isAborted ? Task.FromCanceled<T>(new(canceled: true)) : call()));
        if (_isAborted)
        {
            RunQueuedCalls();
        }

        return started.Task.Unwrap();
    }

    public Task<ClusterNodeReport[]> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken)
    {
        ThrowIfCanceled(cancellationToken);
        return Task.WhenAll(servers.Select(async server =>
        {
            var current = await ClusterServer.ReadAsync(_host, server.Endpoint, agent: null, ReadTimeout);
            if (current?.Myself.Id == server.Myself.Id)
            {
                return current.Report;
            }

            _hasLostNode = true;
            return new(server.Endpoint, new Dictionary<string, string>(), [], null, $"{server.Endpoint} didn't respond");
        }));
    }

    public async Task<IReadOnlyList<RespValue>> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, bool isSlow = false)
    {
        ThrowIfCanceled(CancellationToken.None);
        var timeout = isSlow ? 2 * LargeKeys.MaxTimeout : CommandTimeout;
        var replies = commands.Count == 0 ? [] : await _host.SendAsync(server, commands, timeout);
        if (replies is null)
        {
            _hasLostNode = true;
        }

        return replies ?? throw new RedisConnectionException($"{server} didn't respond", server, mayHaveBeenApplied: true);
    }

    public async Task RunAsync(ClusterStep step, CancellationToken cancellationToken)
    {
        ThrowIfCanceled(cancellationToken);
        var command = step.Arguments is ["MEET", var host, var port, ..]
            ? ClusterServer.CreateMeet(Find(new(host, int.Parse(port, CultureInfo.InvariantCulture))).GetAddress(node.Settings))
            : RedisCommand.Create("CLUSTER", [.. step.Arguments]);
        await this.RunAsync(Find(step.Node).Report, command);
    }

    public async Task FailOverAsync(RedisEndpoint replica, CancellationToken cancellationToken)
    {
        var report = Array.Find(await ReadAsync(waitForSlowNodes: false, cancellationToken), one => one.Endpoint == replica)!;
        if ((report.Error ?? await RunOnCoreAsync(() => handOver(report))) is { } error)
        {
            throw new RedisAdministrationException(error);
        }
    }

    public async Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        await _host.DelayAsync(delay, cancellationToken);
        ThrowIfCanceled(cancellationToken);
    }

    private void ThrowIfCanceled(CancellationToken token) => (_isAborted ? new(canceled: true) : token).ThrowIfCancellationRequested();
}
