using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;
using RaftNode.Server.Features;
using RaftNode.Server.Loop;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server;

/// <summary>
/// Represents a complete server, which consists of the features in <see cref="FeatureList"/> and an event loop that serves clients.
/// </summary>
internal sealed class RedisServer : IDisposable
{
    private readonly ServerSetup _setup;
    private readonly ServerContext _server;
    private readonly FeatureParts[] _features;
    private readonly Acceptor _acceptor;
    private readonly EventLoop _loop;

    private RedisServer(ServerSetup setup, IMachine machine, ILogger log)
    {
        _setup = setup;
        var server = _server = new ServerContext(setup.Configuration, setup.Table, machine, log);
        _features = [.. setup.Features.Select(feature => feature.Attach(server)).SelectMany(parts => parts.AdditionalParts.Prepend(parts))];
        server.Complete(_features);
        _acceptor = new Acceptor(
            machine.Network, server.Poller, server.Sessions, server.Settings, server.Statistics, server.State, server.Authentication, log);
        Metrics = new MetricsCache(server.Time, server.Poller.Wake);
        Action[] ticks = [_acceptor.Tick, new ClientsCron(server).Step, .. _features.Select(feature => feature.Tick).OfType<Action>()];
        var timeouts = new Timeouts(server.Blocked, [.. _features.Select(feature => feature.Alarm).OfType<Alarm>()]);
        _loop = new EventLoop(server, _acceptor, timeouts, ticks, Metrics);
    }

    /// <summary>Gets the server's components. The simulation uses them to inspect state and inject faults.</summary>
    public ServerContext Context => _server;

    /// <summary>Gets the table of all supported commands.</summary>
    public CommandTable Commands => _server.Services.Commands;

    /// <summary>Gets the cache through which other threads read the server's metrics.</summary>
    public MetricsCache Metrics { get; }

    /// <summary>Gets the object that manages the server's membership in a Raft group.</summary>
    public RaftLifecycle Raft => _server.Services.Raft.Lifecycle;

    /// <summary>Gets how long the event loop can wait for socket events before other work is due, in milliseconds.</summary>
    public int MillisecondsToWait => _loop.MillisecondsToWait();

    /// <inheritdoc cref="EventLoop.HasPendingWork"/>
    public bool IsCutShort => _loop.HasPendingWork;

    public static RedisServer Create(ServerSetup setup, TimeProvider time, ILogger log) => Create(setup, new Machine(time), log);

    /// <summary>Creates a server that runs on the specified machine, such as a simulated one.</summary>
    public static RedisServer Create(ServerSetup setup, IMachine machine, ILogger log) => new(setup, machine, log);

    /// <summary>Loads the data and opens the listeners. Connections are accepted after <see cref="Run"/> is called.</summary>
    /// <exception cref="RdbException">The RDB file is corrupt.</exception>
    /// <exception cref="AofException">The append-only file is corrupt.</exception>
    /// <exception cref="IOException">The port is in use, or the address isn't available on this machine.</exception>
    /// <exception cref="ConfigurationException">A required password or group secret is missing.</exception>
    public void Open()
    {
        var start = _server.Time.GetTimestamp();
        _server.Log.Starting(_server.Configuration);
        _setup.Report(_server.Log);
        _server.Memory.Start();
        RequiredCredentials.CheckSecret(_server.Configuration);
        foreach (var feature in _features)
        {
            feature.Open?.Invoke();
        }

        RequiredCredentials.CheckPassword(_server.Settings, !_server.Authentication.HasNoPassword);

        // Exclude the commands that were replayed at startup from the statistics.
        _server.ResetStatistics();
        _server.Latency.Reset();
        _acceptor.Listen();
        _server.Settings.Rebind = _acceptor.Rebind;
        _server.Settings.RebindTls = _acceptor.RebindTls;
        Metrics.Phase = ServerPhase.Serving;
        _server.Log.Ready(
            _server.Configuration, _server.Databases.Sum(database => (long)database.Count), _server.Time.GetElapsedTime(start));
    }

    /// <summary>Adds a client connection that wasn't accepted by one of the server's listeners.</summary>
    public void Admit(INetworkSocket socket) => _acceptor.Admit(socket);

    /// <summary>Runs one event loop iteration. Intended for callers that control the clock.</summary>
    public void RunOnce() => _loop.RunOnce();

    /// <summary>
    /// Simulates killing the server while the process keeps running. Memory and threads are released, and nothing is written to disk.
    /// </summary>
    public void Abandon()
    {
        _server.Context.ClearAll();
        _server.Services.Storage.Dispose();
        _server.Poller.Dispose();
    }

    /// <summary>Serves clients until <see cref="Stop"/> is called.</summary>
    /// <exception cref="AofException">The append-only file can't be written as its fsync policy requires.</exception>
    public void Run()
    {
        try
        {
            _loop.Run();
        }
        catch
        {
            // Flush acknowledged writes to disk after any failure. A finally block wouldn't run for an unhandled exception.
            _server.Services.Storage.TryStop();
            throw;
        }

        _server.Services.Storage.Stop();
    }

    /// <summary>
    /// Requests a shutdown, which causes <see cref="Run"/> to return unless the data can't be saved. This method is thread-safe.
    /// </summary>
    public void Stop() => _loop.Stop();

    /// <summary>
    /// Disposes the server and also releases the connections, files and memory that <see cref="Dispose"/> leaves for process exit to clean
    /// up.
    /// </summary>
    public void Release()
    {
        _acceptor.Dispose();
        foreach (var session in _server.Sessions.All.Where(session => !session.IsClosed))
        {
            _server.Services.Sockets.Close(session);
        }

        _server.Snapshots.Stop();
        _server.Services.Storage.TryStop();
        CloseParts();
        _server.State.StagedString.Clear();
        _server.Context.ScratchKeyspace?.Free();
        foreach (var database in _server.Databases)
        {
            database.Free();
        }
    }

    public void Dispose()
    {
        _acceptor.Dispose();
        CloseParts();
    }

    private void CloseParts()
    {
        foreach (var feature in _features)
        {
            feature.Close?.Invoke();
        }

        _server.Services.Raft.Dispose();
        _server.Services.Storage.Dispose();
        _server.Poller.Dispose();
    }
}
