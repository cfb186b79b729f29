using Microsoft.Extensions.Logging;
using RaftNode.Commands;
using RaftNode.Network;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Host;
using RaftNode.Server.Core;
using RaftNode.Server.Features;
using RaftNode.Server.Loop;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server;

/// <summary>A whole server: the features of <see cref="FeatureList"/>, and an event loop that serves clients.</summary>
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
        _features = [.. setup.Features.Select(feature => feature.Join(server)).SelectMany(parts => parts.Sides.Prepend(parts))];
        server.Complete(_features);
        _acceptor = new Acceptor(
            machine.Network, server.Poller, server.Sessions, server.Settings, server.Statistics, server.State, server.Authentication, log);
        Metrics = new MetricsCache(server.Time, server.Poller.Wake);
        Action[] ticks = [_acceptor.Tick, new ClientsCron(server).Step, .. _features.Select(feature => feature.Tick).OfType<Action>()];
        var timeouts = new Timeouts(server.Blocked, [.. _features.Select(feature => feature.Alarm).OfType<Alarm>()]);
        _loop = new EventLoop(server, _acceptor, timeouts, ticks, Metrics);
    }

    /// <summary>The server's parts, which the simulation inspects and breaks.</summary>
    public ServerContext Context => _server;

    /// <summary>All commands that the server knows.</summary>
    public CommandTable Commands => _server.Services.Commands;

    /// <summary>The server's metrics, for other threads.</summary>
    public MetricsCache Metrics { get; }

    /// <summary>The server's part in a group.</summary>
    public GroupLifecycle Group => _server.Services.Group.Lifecycle;

    /// <summary>The time for which there is nothing to do but what comes from outside, in milliseconds.</summary>
    public int MillisecondsToWait => _loop.MillisecondsToWait();

    /// <inheritdoc cref="EventLoop.IsCutShort"/>
    public bool IsCutShort => _loop.IsCutShort;

    public static RedisServer Create(ServerSetup setup, TimeProvider time, ILogger log) => Create(setup, new Machine(time), log);

    /// <summary>Makes a server on another machine than this one.</summary>
    public static RedisServer Create(ServerSetup setup, IMachine machine, ILogger log) => new(setup, machine, log);

    /// <summary>Loads the data, and accepts connections from the first round of <see cref="Run"/> on.</summary>
    /// <exception cref="RdbException">The file of data is damaged.</exception>
    /// <exception cref="AofException">The append-only log is damaged.</exception>
    /// <exception cref="IOException">The port is in use, or the address is not this machine's.</exception>
    public void Open()
    {
        var start = _server.Time.GetTimestamp();
        _server.Log.Starting(_server.Configuration);
        _setup.Report(_server.Log);
        _server.Memory.Start();
        foreach (var feature in _features)
        {
            feature.Open?.Invoke();
        }

        // Replayed commands do not count as work of clients.
        _server.ResetStatistics();
        _server.Latency.Reset();
        _acceptor.Listen();
        _server.Settings.Moving = _acceptor.Move;
        _server.Settings.MovingTls = _acceptor.MoveTls;
        Metrics.Phase = ServerPhase.Serving;
        _server.Log.Ready(
            _server.Configuration, _server.Databases.Sum(database => (long)database.Count), _server.Time.GetElapsedTime(start));
    }

    /// <summary>Lets a client in that has not come through a listener.</summary>
    public void Admit(INetworkSocket socket) => _acceptor.Admit(socket);

    /// <summary>Does one round of <see cref="Run"/>, for a caller that controls the clock.</summary>
    public void Round() => _loop.Round();

    /// <summary>
    /// Leaves it as a kill does, for a process that goes on without it: memory and threads are given back, and nothing is written.
    /// </summary>
    public void Abandon()
    {
        _server.Context.ClearAll();
        _server.Services.Storage.Dispose();
        _server.Poller.Dispose();
    }

    /// <summary>Serves until <see cref="Stop"/>.</summary>
    /// <exception cref="AofException">The append-only file cannot be written as its policy promises.</exception>
    public void Run()
    {
        try
        {
            _loop.Run();
        }
        catch
        {
            // Answered writes that wait for the disk are kept after any failure. A finally block would not run for an uncaught exception.
            _server.Services.Storage.TryStop();
            throw;
        }

        _server.Services.Storage.Stop();
    }

    /// <summary>Ends <see cref="Run"/>; any thread may call it.</summary>
    public void Stop() => _loop.Stop();

    /// <summary>Does what <see cref="Dispose"/> does, and what that leaves to the end of the process: connections, files, memory.</summary>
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
        _server.State.StringAhead.Clear();
        _server.Context.Aside?.Free();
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

        _server.Services.Group.Dispose();
        _server.Services.Storage.Dispose();
        _server.Poller.Dispose();
    }
}
