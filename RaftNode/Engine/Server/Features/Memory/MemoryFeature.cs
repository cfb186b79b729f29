using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Memory;

/// <summary>Provides the MEMORY command, memory statistics and <c>maxmemory</c> enforcement.</summary>
internal sealed class MemoryFeature : Feature
{
    /// <summary>
    /// The eviction policies by name. The order matches Redis because the error for an invalid policy lists them in this order.
    /// </summary>
    private static readonly (string Word, EvictionPolicy Value)[] Policies =
    [
        ("volatile-lru", EvictionPolicy.VolatileLru),
        ("volatile-lfu", EvictionPolicy.VolatileLfu),
        ("volatile-random", EvictionPolicy.VolatileRandom),
        ("volatile-ttl", EvictionPolicy.VolatileTtl),
        ("allkeys-lru", EvictionPolicy.AllKeysLru),
        ("allkeys-lfu", EvictionPolicy.AllKeysLfu),
        ("allkeys-random", EvictionPolicy.AllKeysRandom),
        ("noeviction", EvictionPolicy.NoEviction),
    ];

    private readonly EvictionSettings _settings = new();
    private readonly EvictionTenacity _tenacity = new();
    private KeyEviction? _eviction;
    private MemoryLimit? _limit;

    /// <summary>Gets the name of the current eviction policy, as written in redis.conf.</summary>
    private string Policy => Policies.First(policy => policy.Value == _settings.Policy).Word;

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Number("lfu-decay-time", () => _settings.DecayMinutes, value => _settings.DecayMinutes = (int)value, 0, int.MaxValue),
        Setting.Number("lfu-log-factor", () => _settings.LogFactor, value => _settings.LogFactor = (int)value, 0, int.MaxValue),
        Setting.Memory("maxmemory", () => configuration.Server.MaxMemory, value => SetLimit(configuration.Server, value)),
        Setting.Number(
            "maxmemory-eviction-tenacity", () => _tenacity.Value, value => _tenacity.Value = (int)value, 0, EvictionTenacity.MaxValue),
        Setting.Choice("maxmemory-policy", Policies, () => _settings.Policy, value => _settings.Policy = value),
        Setting.Number("maxmemory-samples", () => _settings.Samples, value => _settings.Samples = (int)value, 1, int.MaxValue),
    ];

    public override FeatureParts Attach(ServerContext server)
    {
        server.State.AccessTracker = new KeyAccessTracker(_settings, server.Context.Random);
        server.Memory.GetTransientBytes = () => GetTransientBytes(server);
        var eviction = _eviction = new KeyEviction(server, _settings, _tenacity);
        var limit = _limit = new MemoryLimit(server, eviction);
        limit.Update();
        var tick = (Action)eviction.Tick + limit.Update;
        var ownsMemory = server.Machine.MemoryBytes is not null;
        return new FeatureParts
        {
            Commands = CommandGroup.Server.Of(new MemoryCommands(server).Definitions),
            Info = [new MemorySection(server, () => Policy).Section, new EvictionSection(server.Statistics, server.State).Section],
            Guard = _limit,
            Alarm = eviction.Alarm,
            Tick = server.Machine.OwnsProcess ? tick + new MemoryRelease(server.Memory).Tick : tick,
            EndIteration = ownsMemory ? (Action)limit.ResumeClients + new GarbageLimit(server.Budget).Check : limit.ResumeClients,
        };
    }

    /// <summary>
    /// Returns the size of the buffers that are waiting for the disk, replicas or other Raft nodes, or null while a snapshot is running.
    /// </summary>
    /// <remarks>
    /// This memory doesn't count toward <c>maxmemory</c>. If it did, the leader would evict keys to free it, and each eviction would add
    /// more data to the buffers.
    /// </remarks>
    private static long? GetTransientBytes(ServerContext server) => server.Snapshots.IsRunning
        ? null
        : server.Services.Storage.Log.PendingBytes + server.Services.Raft.LogBytes
            + server.Memory.BacklogBytes + server.Memory.ReplicaBytes
            + server.Sessions.All.Where(static session => session.IsHeld).Sum(static session => session.OutputBytes);

    private void SetLimit(ServerSettings server, long bytes)
    {
        server.MaxMemory = bytes;
        _limit?.Update();
        _eviction?.Schedule();
    }
}
