using RedisLib;
using RedisLib.Administration;
using RedisLib.Slots;
using TestServers;

namespace Failover;

/// <summary>Measures one failover under load, using a fresh set of servers.</summary>
internal sealed class FailoverRound(FailoverSettings settings, RedisMode mode, Fault fault, Client client) : IAsyncDisposable
{
    private const int ReadKeys = 64;

    /// <summary>
    /// Gives every client the same timeout. It's the default of StackExchange.Redis, and longer than a failover in any topology.
    /// </summary>
    private const string TimeoutOptions = "syncTimeout=5000,asyncTimeout=5000";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(0.3);
    private static readonly TimeSpan CoolDown = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The delay before a replica is manually promoted in the master-replica topology.</summary>
    private static readonly TimeSpan OperatorDelay = TimeSpan.FromSeconds(1);

    private readonly Stack<IAsyncDisposable> _started = new();
    private IServers _servers = null!;
    private ITopologyAdministrator _administrator = null!;
    private IRedisConnection _connection = null!;
    private string _tag = "";

    /// <summary>Runs the failover and returns the measurements.</summary>
    public async Task<RoundResult> RunAsync()
    {
        await StartAsync();
        await using var api = settings.Through == Through.Api ? await ApiProcess.StartAsync(mode, client, ConnectionString()) : null;
        await using var cache = settings.Through == Through.Cache ? new CacheTarget(mode, client, ConnectionString()) : null;
        await using var caching = client == Client.NearCache ? new CachingTarget(Options()) : null;
        ITarget target = api is not null ? new ApiTarget(api.Http, ModeNames.Of(mode))
            : cache ?? caching ?? (ITarget)new LibraryTarget(_connection);
        for (var i = 0; i < ReadKeys; i++)
        {
            var key = ReadKey(i);
            await Eventually.Is(async () => await target.WriteAsync(key, key) is not null);
        }

        await Eventually.Is(async () =>
            (await Task.WhenAll(Enumerable.Range(0, ReadKeys)
                .Select(async i => await target.ReadAsync(ReadKey(i)) == ReadKey(i))))
                .All(isThere => isThere));
        var victim = _connection.MasterEndpoint!.Value;
        await _servers.WaitForReplicasAsync(victim, $"{_tag}replicated");
        var loop = new LoadLoop(target, settings.RequestsPerSecond, $"{_tag}write", i => ReadKey(i % ReadKeys));
        using var stop = new CancellationTokenSource();
        var running = loop.RunAsync(stop.Token);
        await Task.Delay(WarmUp + TimeSpan.FromMilliseconds(Random.Shared.Next(1000)));
        var faultTime = TimeProvider.System.GetLocalNow().DateTime;
        await _servers.InjectFaultAsync(victim, fault);
        var faultAt = loop.Elapsed;
        if (mode == RedisMode.MasterReplica)
        {
            await Task.Delay(OperatorDelay);
            await _administrator.FailOverAsync(replica: null, CancellationToken.None);
        }

        await Eventually.Is(
            () => loop.Outcomes.Any(outcome =>
                outcome is { IsWrite: true, Error: null } && outcome.Started > faultAt && outcome.ServedBy != victim.ToString()),
            RecoveryTimeout);
        await Task.Delay(CoolDown);
        await stop.CancelAsync();
        await running;
        if (fault == Fault.Pause)
        {
            await ResumeAsync(victim);
        }

        return RoundResult.From(
            loop.Outcomes, _servers.TimeUntilPromotion(faultTime), await CountLostAsync(loop.Outcomes));
    }

    public async ValueTask DisposeAsync()
    {
        while (_started.TryPop(out var one))
        {
            await one.DisposeAsync();
        }
    }

    private string ConnectionString() => $"{string.Join(',', _servers.Seeds)},{TimeoutOptions}"
        + (mode == RedisMode.Sentinel ? $",serviceName={_servers.Specification.ServiceName}" : "");

    /// <summary>Returns the client's options. Reads go where the sample API sends them, so that the results are comparable.</summary>
    private RedisOptions Options() => RedisConnectionString.Parse(mode, ConnectionString()) with
    {
        ReadFrom = mode == RedisMode.Raft ? ReadPreference.Master : ReadPreference.Replica,
    };

    private string ReadKey(int i) => $"{_tag}read:{i}";

    private async Task StartAsync()
    {
        _servers = mode switch
        {
            RedisMode.Raft => await RaftServers.StartAsync(),
            RedisMode.Cluster => new RedisServers(await ClusterServers.StartAsync()),
            RedisMode.MasterReplica => new RedisServers(await MasterReplicaServers.StartAsync()),
            _ => new RedisServers(await SentinelServers.StartAsync()),
        };
        _started.Push(_servers);
        _administrator = TopologyAdministrator.Create(_servers.Specification);
        _started.Push(_administrator);
        await _administrator.FormAsync(CancellationToken.None);
        _connection = RedisConnection.Create(Options());
        _started.Push(_connection);
        await Eventually.Is(() => _connection.MasterEndpoint is not null && _connection.ReplicaEndpoint is not null);
        _tag = await TagAsync();
    }

    /// <summary>Returns a hash tag that maps keys to the cluster shard that will fail, or an empty string for other topologies.</summary>
    private async Task<string> TagAsync()
    {
        if (mode != RedisMode.Cluster)
        {
            return "";
        }

        var description = await _administrator.DescribeAsync(CancellationToken.None);
        var slots = description.Nodes.Single(node => node.Endpoint == _connection.MasterEndpoint).Slots;
        return Enumerable.Range(0, HashSlot.Count)
            .Select(i => $"{{{i}}}")
            .First(tag => slots.Any(range => range.First <= HashSlot.Of(tag) && HashSlot.Of(tag) <= range.Last));
    }

    /// <summary>Resumes the paused master and waits until it becomes a replica, so that the final reads see the converged data.</summary>
    private async Task ResumeAsync(RedisEndpoint victim)
    {
        _servers.Resume(victim);
        await Eventually.Is(
            async () => (await _administrator.DescribeAsync(CancellationToken.None)).Replicas.Contains(victim), TimeSpan.FromSeconds(30));
    }

    private async Task<int> CountLostAsync(IReadOnlyCollection<Outcome> outcomes)
    {
        var lost = 0;
        foreach (var write in outcomes.Where(outcome => outcome is { IsWrite: true, Error: null }))
        {
            var reply = await _connection.ExecuteAsync(RedisCommand.Create("EXISTS", write.Key));
            lost += reply.AsBoolean() ? 0 : 1;
        }

        return lost;
    }
}
