using RedisLib;
using TestServers;

namespace Conformance.Tests;

/// <summary>A test fixture that runs RaftNode and redis-server with persistence disabled and keyspace notifications enabled.</summary>
public sealed class ServersUnderTest : IAsyncLifetime
{
    internal const string Notifications = "notify-keyspace-events KEA";

    private RedisProcess? _redis;
    private RaftNodeProcess? _raftNode;

    /// <summary>Gets the endpoint of the reference redis-server.</summary>
    public RedisEndpoint Redis => _redis!.Endpoint;

    /// <summary>Gets the endpoint of the RaftNode server under test.</summary>
    public RedisEndpoint RaftNode => _raftNode!.Endpoint;

    /// <summary>Gets the process ID of the RaftNode server.</summary>
    public int RaftNodeProcessId => _raftNode!.ProcessId;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        _redis = await RedisProcess.StartAsync(Notifications);
        _raftNode = await RaftNodeProcess.StartAsync("--notify-keyspace-events", "KEA");
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await _redis!.DisposeAsync();
        await _raftNode!.DisposeAsync();
    }
}
