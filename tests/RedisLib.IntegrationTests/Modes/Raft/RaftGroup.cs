using System.Text;
using RaftNode.Tests;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

/// <summary>Represents a running Raft group of real RaftNode servers and a client connection to it.</summary>
internal sealed class RaftGroup : IAsyncDisposable
{
    private RaftGroup(RaftGroupServers servers, IRedisConnection connection)
    {
        Servers = servers;
        Connection = connection;
    }

    public RaftGroupServers Servers { get; }

    public IRedisConnection Connection { get; }

    /// <summary>
    /// Creates a group with long election and client timeouts, so that stalls on a busy machine don't change the leader or fail calls.
    /// </summary>
    public static async Task<RaftGroup> CreateStableAsync(ReadPreference? readFrom = null) => await ConnectAsync(
        await InProcess.FormGroupAsync(3, "--raft.election-timeout", "4000"),
        options => options.WithLongTimeouts() with { ReadFrom = readFrom });

    /// <summary>Creates a group of separate RaftNode processes that use the default timeouts.</summary>
    public static async Task<RaftGroup> CreateAsync(Func<RedisOptions, RedisOptions>? configure = null, int count = 3) =>
        await ConnectAsync(await RaftGroupServers.FormAsync(count), configure);

    public static RedisOptions OptionsFor(RaftGroupServers servers) => new()
    {
        Mode = RedisMode.Raft,
        Endpoints = [.. servers.Servers.Select(server => server.Endpoint)],
        Password = servers.Password,
    };

    public RaftNodeProcess Server(RedisEndpoint? endpoint) => Servers.Servers.Single(server => server.Endpoint == endpoint);

    public ValueTask<WriteResult> WriteAsync(string key, string value) => Connection.WriteAsync(key, Encoding.UTF8.GetBytes(value));

    public ValueTask<RespValue> RunAsync(string name, params ReadOnlySpan<RedisArgument> arguments) =>
        Connection.ExecuteAsync(RedisCommand.Create(name, arguments));

    public async ValueTask DisposeAsync()
    {
        await Connection.DisposeAsync();
        foreach (var server in Servers.Servers.Where(server => server.IsRunning))
        {
            server.Resume();
        }

        await Servers.DisposeAsync();
    }

    private static async Task<RaftGroup> ConnectAsync(RaftGroupServers servers, Func<RedisOptions, RedisOptions>? configure)
    {
        var options = OptionsFor(servers);
        var connection = RedisConnection.Create(configure?.Invoke(options) ?? options);
        var isSingleNode = servers.Servers.Count == 1;
        await Eventually.Is(() => connection.MasterEndpoint is not null && (isSingleNode || connection.ReplicaEndpoint is not null));
        return new RaftGroup(servers, connection);
    }
}
