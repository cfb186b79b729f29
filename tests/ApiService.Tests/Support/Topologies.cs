using RedisLib;
using RedisLib.Administration;
using TestServers;

namespace ApiService.Tests.Support;

/// <summary>
/// A fixture that starts all four topologies and one API service for each client library. It is shared by the tests that don't inject
/// faults.
/// </summary>
public sealed class Topologies : IAsyncLifetime
{
    public const string Collection = "topologies";

    private readonly List<ServerGroup> _groups = [];
    private RaftGroupServers? _raft;
    private readonly Dictionary<string, RunningApi> _apis = [];

    internal RunningApi Api => _apis["RedisLib"];

    /// <summary>Returns the API service that uses the specified client library.</summary>
    internal RunningApi GetApi(string client) => _apis[client];

    public async Task InitializeAsync()
    {
        _groups.Add(await MasterReplicaServers.StartAsync());
        _groups.Add(await SentinelServers.StartAsync(password: "secret"));
        _groups.Add(await ClusterServers.StartAsync());
        _raft = await RaftGroupServers.StartAsync(3, "--requirepass", "secret");
        await Task.WhenAll(_groups.Select(group => group.Specification).Append(_raft.Specification).Select(FormAsync));
        var settings = SettingsFor(_groups);
        settings["ConnectionStrings:raft"] = ConnectionString(_raft);

        // These tests inject no faults, so use long timeouts to tolerate a busy machine.
        settings["Redis:OperationTimeout"] = settings["Redis:CommandTimeout"] = "00:00:10";
        _apis["RedisLib"] = new RunningApi(settings);
        _apis["StackExchange"] = new RunningApi(new Dictionary<string, string>(settings) { ["Redis:Client"] = "StackExchange" });
    }

    public async Task DisposeAsync()
    {
        foreach (var api in _apis.Values)
        {
            await api.DisposeAsync();
        }

        foreach (var group in _groups)
        {
            await group.DisposeAsync();
        }

        if (_raft is not null)
        {
            await _raft.DisposeAsync();
        }
    }

    /// <summary>Forms a topology from a group of servers.</summary>
    internal static Task FormAsync(ServerGroup group) => FormAsync(group.Specification);

    /// <summary>Returns the connection string for a Raft group.</summary>
    internal static string ConnectionString(RaftGroupServers group)
    {
        var text = string.Join(',', group.Servers.Select(server => server.Endpoint));
        return group.Password is null ? text : $"{text},password={group.Password}";
    }

    private static async Task FormAsync(TopologySpecification specification)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        await using var administrator = TopologyAdministrator.Create(specification);
        await administrator.FormAsync(timeout.Token);
    }

    /// <summary>
    /// Returns the API settings for the server groups. The first group's mode is the default for routes that don't specify a mode.
    /// </summary>
    internal static Dictionary<string, string> SettingsFor(params IReadOnlyList<ServerGroup> groups)
    {
        var settings = groups.ToDictionary(
            group => $"ConnectionStrings:{ModeNames.Of(group.Specification.Mode)}",
            ConnectionString);
        settings["Redis:Mode"] = groups[0].Specification.Mode.ToString();
        return settings;
    }

    private static string ConnectionString(ServerGroup group)
    {
        var nodes = group.Sentinels.Count > 0 ? group.Sentinels : group.DataNodes;
        var text = string.Join(',', nodes.Select(node => node.Endpoint));
        text += group.Sentinels.Count > 0 ? $",serviceName={SentinelServers.ServiceName}" : "";
        return group.Password is null ? text : $"{text},password={group.Password}";
    }
}

[CollectionDefinition(Topologies.Collection)]
public sealed class TopologiesCollection : ICollectionFixture<Topologies>;
