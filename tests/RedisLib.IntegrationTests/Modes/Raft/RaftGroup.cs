using System.Text;
using RedisLib.Resp;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

/// <summary>A formed group of real RaftNode servers with a connection to it.</summary>
internal sealed class RaftGroup : IAsyncDisposable
{
    private RaftGroup(RaftGroupServers servers, IRedisConnection connection)
    {
        Servers = servers;
        Connection = connection;
    }

    public RaftGroupServers Servers { get; }

    public IRedisConnection Connection { get; }

    /// <summary>A group that keeps its leader, and whose calls end well, through the stalls of a busy machine.</summary>
    public static Task<RaftGroup> CreateSteadyAsync(ReadPreference? readFrom = null) =>
        CreateAsync(options => options.Patiently() with { ReadFrom = readFrom }, count: 3, "--raft.election-timeout", "4000");

    public static async Task<RaftGroup> CreateAsync(
        Func<RedisOptions, RedisOptions>? change = null, int count = 3, params string[] settings)
    {
        var servers = await RaftGroupServers.FormAsync(count, settings);
        var options = OptionsFor(servers);
        var group = new RaftGroup(servers, RedisConnection.Create(change?.Invoke(options) ?? options));
        await Eventually.Is(() => group.Connection.MasterEndpoint is not null && (count == 1 || group.Connection.ReplicaEndpoint is not null));
        return group;
    }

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
}
