using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Provides what a scenario needs for one trial. Disposing it ends the network faults that are still active.</summary>
internal sealed class ScenarioContext(RunningTopology topology, DrillServers servers, ClientRecorder clients, CancellationToken token)
    : IAsyncDisposable
{
    private readonly List<IAsyncDisposable> _owned = [];

    public RunningTopology Topology => topology;

    public DrillServers Servers => servers;

    /// <summary>Gets a token that's canceled if the drill is.</summary>
    public CancellationToken Token => token;

    public required DrillOptions Options { get; init; }

    public required AppControl Control { get; init; }

    /// <summary>Gets the apps that use Redis regularly.</summary>
    public required IReadOnlyList<DrilledApp> ActiveApps { get; init; }

    /// <summary>Gets the time within which every app that writes regularly sends a write.</summary>
    public required TimeSpan WriteInterval { get; init; }

    /// <summary>Gets a callback that adds a warning to the report.</summary>
    public required Action<string> Warn { get; init; }

    /// <summary>Gets the names of the apps that didn't try to use Redis during the fault.</summary>
    public List<string> MissedBy { get; } = [];

    /// <summary>Gets or sets the keys that the fault may delete although they have no expiration, or null if there are none.</summary>
    public DurableKeys? KeysAtRisk { get; set; }

    /// <summary>Injects a network fault that lasts until the trial ends, unless it's disposed earlier.</summary>
    public async Task<ActiveFault> InjectAsync(ClientFault fault) =>
        Own(await topology.Controller.Faults.InjectAsync(fault, token).ConfigureAwait(false));

    /// <summary>Keeps a network fault active while an action runs.</summary>
    public async Task<T> DuringAsync<T>(ClientFault fault, Func<Task<T>> action)
    {
        await using var active = (await InjectAsync(fault).ConfigureAwait(false)).ConfigureAwait(false);
        return await action().ConfigureAwait(false);
    }

    /// <summary>Keeps a network fault active for a period of time, and returns an observation that starts with it.</summary>
    public Task<T> HoldAsync<T>(ClientFault fault, TimeSpan duration, Func<Task<T>> observe) => DuringAsync(fault, async () =>
    {
        var observing = observe();
        await Task.WhenAll(observing, DelayAsync(duration)).ConfigureAwait(false);
        return await observing.ConfigureAwait(false);
    });

    /// <summary>Connects to a node through the relay, as an app does. The default is a primary.</summary>
    public async Task<ProbeClient> ConnectAsync(string? node = null)
    {
        var probe = Own(new ProbeClient(topology, clients, token));
        await probe.ConnectAsync(node ?? (servers.IsCopy ? topology.Plan.DataNodes[0].Name : servers.Primaries[0])).ConfigureAwait(false);
        return probe;
    }

    /// <summary>Waits for the longest of the specified times.</summary>
    public Task DelayAsync(params TimeSpan[] times) => Task.Delay(times.Max(), topology.Services.Time, token);

    /// <summary>Sends a command directly to a server.</summary>
    public Task<RespValue> RunAsync(string server, string command, params RedisArgument[] arguments) =>
        servers.ExecuteAsync(server, RedisCommand.Create(command, arguments), token);

    /// <summary>Returns the current shards, starting with the one that has received the most traffic from the apps.</summary>
    public async Task<IReadOnlyList<Shard>> GetShardsAsync() => servers.IsCopy
        ? [new Shard(servers.Primaries[0], [], [])]
        : [.. (await new ExperimentTopology(topology).PollShardsAsync(token).ConfigureAwait(false))
            .OrderByDescending(shard => clients.GetSentBytes(shard.Primary))];

    public async ValueTask DisposeAsync()
    {
        foreach (var owned in _owned)
        {
            await owned.DisposeAsync().ConfigureAwait(false);
        }
    }

    private T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        _owned.Add(resource);
        return resource;
    }
}
