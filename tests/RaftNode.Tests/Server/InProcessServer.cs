using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Embedding;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Metrics;
using TestServers;

namespace RaftNode.Tests.Server;

/// <summary>A complete server that runs on a thread in the test process and starts in a few milliseconds.</summary>
internal sealed class InProcessServer : IDisposable
{
    /// <summary>
    /// The maximum time to wait for shutdown. A graceful shutdown takes milliseconds, or a few seconds if there is data to save.
    /// </summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(60);

    private readonly EmbeddedServer _server;
    private readonly TemporaryDirectory _folder = new();

    /// <summary>Starts a server with the specified redis.conf lines.</summary>
    public InProcessServer(params IEnumerable<string> lines)
        : this(NullLogger.Instance, lines)
    {
    }

    /// <summary>Starts a server with the specified logger and redis.conf lines.</summary>
    /// <param name="log">The logger that the server writes to.</param>
    /// <param name="lines">The settings, in redis.conf syntax.</param>
    public InProcessServer(ILogger log, IEnumerable<string> lines)
    {
        Port = FreePorts.Next();
        string[] defaults = [$"port {Port}", $"dir {_folder.Path}", "save \"\"", "busy-wait-microseconds 0"];
        var setup = ServerSetup.Read(new CommandLine(null, [.. defaults.Concat(lines).Select(line => (line, "test"))]));
        _server = new EmbeddedServer(setup, testClock: null, log);
        _server.Opened.GetAwaiter().GetResult();
    }

    public int Port { get; }

    public MetricsCache Metrics => _server.Metrics!;

    /// <summary>Gets a value indicating whether the server is still running.</summary>
    public bool IsRunning => !_server.Stopped.IsCompleted;

    /// <summary>
    /// Gets the exception that stopped the server, or <see langword="null"/> if the server is running or shut down normally.
    /// </summary>
    public Exception? Failure => IsRunning ? null : _server.Stopped.Result;

    public TestConnection Connect() => new(Port);

    /// <summary>Requests a graceful shutdown, as SIGTERM does.</summary>
    public void RequestShutdown() => _server.Stop();

    /// <summary>
    /// Shuts the server down gracefully, repeating the request until the server exits, and checks for native memory leaks.
    /// </summary>
    public void Dispose()
    {
        var start = TimeProvider.System.GetTimestamp();
        do
        {
            Assert.True(
                TimeProvider.System.GetElapsedTime(start) < ShutdownTimeout, $"The server did not shut down within {ShutdownTimeout}.");
            _server.Stop();
        }
        while (!_server.Stopped.Wait(TimeSpan.FromMilliseconds(200)));
        _folder.Dispose();
        Assert.True(_server.LeakedBytes == 0, $"The server leaked {_server.LeakedBytes} bytes of native memory.");
    }
}
