using RedisLib;
using TestServers;

namespace Conformance.Tests;

/// <summary>A test fixture that runs RaftNode and redis-server with AOF enabled. Both servers write to the AOF before they reply.</summary>
public sealed class LoggingServers : IAsyncLifetime
{
    private readonly TemporaryDirectory _redisFolder = new();
    private readonly TemporaryDirectory _raftNodeFolder = new();
    private RedisProcess? _redis;
    private RaftNodeProcess? _raftNode;

    /// <summary>Gets the reference redis-server.</summary>
    internal LoggingServer Redis { get; private set; } = null!;

    /// <summary>Gets the RaftNode server under test.</summary>
    internal LoggingServer RaftNode { get; private set; } = null!;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        _redis = await RedisProcess.StartAsync(Configuration(_redisFolder));
        _raftNode = await RaftNodeProcess.StartAsync("--dir", _raftNodeFolder.Path, "--appendonly", "yes", "--appendfsync", "no");
        Redis = new LoggingServer(_redis.Endpoint, OpenLog(_redisFolder));
        RaftNode = new LoggingServer(_raftNode.Endpoint, OpenLog(_raftNodeFolder));
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await _redis!.DisposeAsync();
        await _raftNode!.DisposeAsync();
        _redisFolder.Dispose();
        _raftNodeFolder.Dispose();
    }

    internal static string[] Configuration(TemporaryDirectory folder) => [$"dir {folder.Path}", "appendonly yes", "appendfsync no"];

    internal static LogText OpenLog(TemporaryDirectory folder) => new(Path.Combine(folder.Path, "appendonlydir"));
}

/// <summary>Pairs a server with a reader for its AOF.</summary>
/// <param name="Endpoint">The server's endpoint.</param>
/// <param name="Log">The reader for the server's AOF.</param>
internal sealed record LoggingServer(RedisEndpoint Endpoint, LogText Log);
