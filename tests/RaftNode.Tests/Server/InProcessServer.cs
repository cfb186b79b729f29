using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Embedding;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Metrics;
using TestServers;

namespace RaftNode.Tests.Server;

/// <summary>A whole server on a thread of the tests, which starts in a few milliseconds.</summary>
internal sealed class InProcessServer : IDisposable
{
    /// <summary>An orderly end takes milliseconds, or some seconds with data to save. A longer one is a defect.</summary>
    private static readonly TimeSpan EndDeadline = TimeSpan.FromSeconds(60);

    private readonly EmbeddedServer _server;
    private readonly TemporaryDirectory _folder = new();

    /// <summary>Starts a server with settings as lines of redis.conf.</summary>
    public InProcessServer(params IEnumerable<string> lines)
        : this(NullLogger.Instance, lines)
    {
    }

    /// <summary>Starts a server with settings as lines of redis.conf.</summary>
    /// <param name="log">Takes what it logs.</param>
    /// <param name="lines">The settings.</param>
    public InProcessServer(ILogger log, IEnumerable<string> lines)
    {
        Port = FreePorts.Next();
        string[] own = [$"port {Port}", $"dir {_folder.Path}", "save \"\"", "busy-wait-microseconds 0"];
        var setup = ServerSetup.Read(new CommandLine(null, [.. own.Concat(lines).Select(line => (line, "test"))]));
        _server = new EmbeddedServer(setup, testClock: null, log);
        _server.Opened.GetAwaiter().GetResult();
    }

    public int Port { get; }

    public MetricsCache Metrics => _server.Metrics!;

    /// <summary>Whether it serves still.</summary>
    public bool IsRunning => !_server.Ended.IsCompleted;

    /// <summary>The exception that ended it before it was told to end, or null.</summary>
    public Exception? Failure => IsRunning ? null : _server.Ended.Result;

    public TestConnection Connect() => new(Port);

    /// <summary>Asks it to end, as the signal TERM does.</summary>
    public void Signal() => _server.Stop();

    /// <summary>Ends it in order. One that is not ready to end yet is asked again.</summary>
    public void Dispose()
    {
        var start = TimeProvider.System.GetTimestamp();
        do
        {
            Assert.True(TimeProvider.System.GetElapsedTime(start) < EndDeadline, $"The server did not end within {EndDeadline}.");
            _server.Stop();
        }
        while (!_server.Ended.Wait(TimeSpan.FromMilliseconds(200)));
        _folder.Dispose();
        Assert.True(_server.LeakedBytes == 0, $"The server has left {_server.LeakedBytes} bytes of native memory.");
    }
}
