using RedisLib;
using StackExchange.Redis;
using TestServers;

namespace Libraries;

/// <summary>
/// The deployment that a library is tested against: a standalone RaftNode server, or a Raft group whose leader is killed during the test.
/// </summary>
internal sealed class TestDeployment : IAsyncDisposable
{
    /// <summary>The command that creates the restricted ACL user. Clients need <c>INFO</c> and <c>CLUSTER</c> to find the leader.</summary>
    private const string SetUser = "ACL SETUSER app on >app-secret ~app:* +@read +@write +@connection +eval -@dangerous +info +cluster";

    private readonly Certificates? _certificates;
    private readonly List<RedisEndpoint> _endpoints = [];
    private RaftNodeProcess? _server;
    private RaftGroupServers? _group;
    private int _survivor;

    private TestDeployment(bool isRestricted) => _certificates = isRestricted ? new Certificates() : null;

    public RedisTls? Tls => _certificates?.Tls;

    /// <summary>Gets a StackExchange.Redis connection string that lists all servers.</summary>
    public string ConnectionString => $"{string.Join(',', _endpoints)},abortConnect=false";

    /// <summary>
    /// Gets the endpoint for libraries that accept only one address. This server isn't killed, and it forwards requests to the leader when
    /// needed.
    /// </summary>
    public RedisEndpoint Endpoint => _endpoints[_survivor];

    public static async Task<TestDeployment> StartServerAsync(bool isRestricted)
    {
        var deployment = new TestDeployment(isRestricted);
        deployment._server = await deployment.AddAsync(RaftNodeProcess.StartAsync);
        await RaftGroupServers.SendAsync(deployment._server, SetUser.Split(' '));
        return deployment;
    }

    public static async Task<TestDeployment> StartGroupAsync(bool isRestricted)
    {
        var group = new RaftGroupServers();
        var deployment = new TestDeployment(isRestricted) { _group = group };
        for (var i = 0; i < 3; i++)
        {
            await deployment.AddAsync(settings => group.AddServerAsync([.. settings, "--raft.follower-proxy", "yes"]));
        }

        await group.FormAsync();
        await Eventually.Is(async () => await RaftGroupServers.SendForTextAsync(group.Servers[0], SetUser.Split(' ')) == "OK");
        foreach (var server in group.Servers)
        {
            await Eventually.Is(async () => !(await RaftGroupServers.SendAsync(server, "ACL", "GETUSER", "app")).IsNull);
        }

        deployment._survivor = await group.LeaderAsync() == group.Servers[0] ? 1 : 0;
        return deployment;
    }

    public Task<ConnectionMultiplexer> ConnectAsync() => ConnectionMultiplexer.ConnectAsync(ConnectionString);

    /// <summary>Kills the Raft leader and waits for a new one to be elected. Does nothing for a standalone server.</summary>
    public async Task FailOverAsync()
    {
        if (_group is not null)
        {
            // On a busy machine, the server that clients connect to may have become the leader. Transfer leadership first.
            var leader = await _group.LeaderAsync();
            await Eventually.Is(async () =>
            {
                if (leader == _group.Servers[_survivor])
                {
                    await RaftGroupServers.SendAsync(leader, "RAFT.TRANSFER_LEADER");
                    leader = await _group.LeaderAsync();
                }

                return leader != _group.Servers[_survivor];
            });
            await leader.KillAsync();
            await _group.LeaderAsync(except: leader);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_group is not null)
        {
            await _group.DisposeAsync();
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _certificates?.Dispose();
    }

    /// <summary>Starts a server and records its endpoint. For a restricted library, only the TLS port is recorded.</summary>
    private async Task<RaftNodeProcess> AddAsync(Func<string[], Task<RaftNodeProcess>> startAsync)
    {
        var port = FreePorts.Next();
        var server = await startAsync(
            _certificates is { } own ? [.. own.Settings, "--tls-port", $"{port}", "--tls-auth-clients", "no"] : []);
        _endpoints.Add(_certificates is null ? server.Endpoint : new RedisEndpoint(server.Endpoint.Host, port));
        return server;
    }
}
