using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisLib.NearCaching;
using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// A connection to a Redis Cluster. It routes each call to the shard that owns the key's hash slot, follows redirections, and keeps the
/// slot map up to date.
/// </summary>
internal sealed partial class ClusterConnection : TopologyConnection, IRedisClusterConnection
{
    /// <summary>
    /// The number of nodes to query for the slot map. One node is enough in a healthy cluster. During a failover, more nodes are queried to
    /// learn about the new master sooner.
    /// </summary>
    private const int NodesToQueryWhenStable = 1;

    private const int NodesToQueryWhenUnstable = 8;

    /// <summary>The READONLY command, which enables reads on a replica and has no effect on a master.</summary>
    private static readonly RedisCommand ReadOnly = RedisCommand.Create("READONLY");

    private readonly Lock _lock = new();
    private readonly HashSet<RedisEndpoint> _broken = [];
    private ClusterRouting _routing = ClusterRouting.Empty;
    private ClusterReplicas _replicas = ClusterReplicas.None;
    private IReadOnlyList<RedisEndpoint> _known = [];
    private string _noMasterReason = "no node has responded yet";
    private int _nextShard;

    public ClusterConnection(RedisOptions options, ILoggerFactory loggerFactory)
        : base(options, loggerFactory)
    {
        Nodes.Connect(options.Endpoints);
        StartRefresh();
    }

    public override RedisEndpoint? MasterEndpoint => _routing.Map.Shards is [var first, ..] ? first.Master : null;

    public override RedisEndpoint? ReplicaEndpoint => _routing.Map.Shards is [{ Replicas: [var first, ..] }, ..] ? first : null;

    public override ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        RunAsync(command, Access.Write, cancellationToken);

    public override ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        RunAsync(command, Access.ReadLatest, cancellationToken);

    protected override async ValueTask<TopologyDescription> DescribeNodesAsync(CancellationToken cancellationToken)
    {
        var known = Volatile.Read(ref _known);
        if (known.Count == 0)
        {
            // Discover the nodes now, because the first refresh hasn't finished and the configured endpoints might not include all of them.
            var (map, responses) = await ReadMapAsync(Options.Endpoints.Select(Nodes.Get), cancellationToken).ConfigureAwait(false);
            known = map.Shards.Count > 0 ? ClusterMapReader.GetKnownNodes(map, responses) : Options.Endpoints;
        }

        return ClusterHealthEvaluator.Describe(await ClusterNodeReport.ReadAsync(
            known.Select(Nodes.Get), Roles, QueryTimeout, cancellationToken).ConfigureAwait(false));
    }

    public ValueTask<FillResult> FillAsync(int count, CancellationToken cancellationToken = default) =>
        ClusterFill.RunAsync(this, count, () => Volatile.Read(ref _routing).Map, cancellationToken);

    public async ValueTask<IReadOnlyDictionary<string, string>> ClusterInfoAsync(CancellationToken cancellationToken = default)
    {
        var (reply, _) = await CallAsync(ClusterNodeReport.InfoCommand, CommandKeys.NoSlot, Access.ReadAnywhere, cancellationToken)
            .ConfigureAwait(false);
        return InfoReply.Parse(reply.AsString());
    }

    public async ValueTask<IReadOnlyList<ClusterNode>> ClusterNodesAsync(CancellationToken cancellationToken = default)
    {
        var (reply, node) = await CallAsync(ClusterNodesReply.Command, CommandKeys.NoSlot, Access.ReadAnywhere, cancellationToken)
            .ConfigureAwait(false);
        return ClusterNodesReply.Parse(reply.AsString(), node.Endpoint);
    }

    protected override IReadOnlyList<RedisCommand> OptionalSetup => [ReadOnly];

    /// <summary>
    /// Gets a tracking protocol that caches missing keys only briefly. During slot migration, new keys are created on the target node,
    /// which doesn't know that it should invalidate this client's cache.
    /// </summary>
    protected override CacheProtocol CacheProtocol => new TrackingProtocol { MissingKeyTtl = TrackingProtocol.Lease };

    protected override IReadOnlyList<ServingNodes> Shards => Volatile.Read(ref _routing).Shards;

    protected override bool HasAllMasters => Volatile.Read(ref _routing).HasAllMasters;

    protected override int GetSlot(string key) => HashSlot.Of(key);

    protected override int GetCommandSlot(RedisCommand command) => CommandKeys.GetSlot(command);

    protected override ServingNodes GetServingNodes(int slot) =>
        Volatile.Read(ref _routing).GetServingNodes(slot, slot < 0 ? Interlocked.Increment(ref _nextShard) : 0);

    protected override string DescribeNoMaster() => Volatile.Read(ref _noMasterReason);

    /// <summary>Handles MOVED and ASK redirections. A MOVED redirection also updates the slot map.</summary>
    protected override Redirection? Redirect(RedisCommand command, RespValue reply, NodeConnection source, int slot)
    {
        var redirection = Redirection.Parse(command, reply, source.Endpoint, slot, out var moved);
        if (redirection is { IsAsking: false, Target: var target })
        {
            UpdateMap(map => map.WithMoved(moved, target), source: source.Endpoint);
            TriggerRefresh();
        }

        return redirection;
    }

    /// <summary>
    /// Stops routing reads to a disconnected replica until it reports that it is in sync, because it may have restarted without its data.
    /// </summary>
    protected override void OnDisconnected(RedisEndpoint endpoint)
    {
        lock (_lock)
        {
            _broken.Add(endpoint);
            _replicas = _replicas.Without([endpoint]);
            Volatile.Write(ref _routing, ClusterRouting.Create(_routing.Map, _replicas, Nodes));
        }
    }

    protected override async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        var connected = Nodes.Nodes.Where(node => node.IsConnected).ToArray();
        if (connected.Length == 0)
        {
            Nodes.Connect(Options.Endpoints);
            connected = [.. Options.Endpoints.Select(Nodes.Get)];
        }

        Random.Shared.Shuffle(connected);
        var isStable = _routing.HasAllMasters;
        var (map, responses) = await ReadMapAsync(
            connected.Take(isStable ? NodesToQueryWhenStable : NodesToQueryWhenUnstable), cancellationToken)
            .ConfigureAwait(false);
        if (isStable && !map.HasSameMasters(_routing.Map))
        {
            // Confirm the change with more nodes. One node's view may be stale, such as a paused master that doesn't know it was replaced.
            (map, responses) = await ReadMapAsync(connected.Take(NodesToQueryWhenUnstable), cancellationToken).ConfigureAwait(false);
        }

        if (!ReferenceEquals(map.MergeNewer(_routing.Map), map))
        {
            // Some replies have older epochs than the current slot map. Query all connected nodes before accepting an older map.
            (map, responses) = await ReadMapAsync(connected, cancellationToken).ConfigureAwait(false);
        }

        if (map.Shards.Count > 0)
        {
            UpdateMap(before => IsAuthoritative(responses, before) ? map : map.MergeNewer(before));
            await CheckReplicasAsync(cancellationToken).ConfigureAwait(false);
            map = _routing.Map;
            Volatile.Write(ref _known, ClusterMapReader.GetKnownNodes(map, responses));
            Nodes.CloseAllExcept((map.IsComplete ? _known : _known.Concat(Options.Endpoints)).ToHashSet());
        }

        Volatile.Write(ref _noMasterReason, GetNoMasterReason(responses));
        Changed.Set();
        return RefreshIntervals.Stable;
    }

    /// <summary>
    /// Routes a command to all nodes, to the masters of several slots, or to a single shard, depending on the command and its keys.
    /// </summary>
    private async ValueTask<RespValue> RunAsync(RedisCommand command, Access access, CancellationToken cancellationToken)
    {
        SharedConnectionRules.Check(command);
        if (CommandPolicy.Find(command) is { } policy)
        {
            var onMasters = access == Access.Write ? Access.Write : Access.RepeatableWrite;
            return await ExecuteOnAllAsync(command, policy, onMasters, cancellationToken).ConfigureAwait(false);
        }

        var slot = CommandKeys.GetSlot(command);
        return slot == CommandKeys.CrossSlot
            ? await ExecuteBySlotAsync(command, access, cancellationToken).ConfigureAwait(false)
            : (await CallAsync(command, slot, access, cancellationToken).ConfigureAwait(false)).Reply;
    }

    private async Task<(SlotMap Map, IReadOnlyList<ClusterMapResponse> Answers)> ReadMapAsync(
        IEnumerable<NodeConnection> nodes, CancellationToken cancellationToken)
    {
        var responses = await ClusterMapReader.ReadAsync(nodes, QueryTimeout, cancellationToken).ConfigureAwait(false);
        return (SlotMap.Create(ClusterMapReader.WithNewReplicas(responses)), responses);
    }

    /// <summary>
    /// Returns whether the replies can replace the slot map even if their epochs are lower. This requires replies from a majority of the
    /// masters and no recent failover.
    /// </summary>
    /// <remarks>Epochs can decrease when a cluster is recreated or slots are assigned manually.</remarks>
    private bool IsAuthoritative(IReadOnlyList<ClusterMapResponse> responses, SlotMap before) =>
        before.Shards.Count == 0 || (IsStable && responses.Count(response => response.IsFromMaster) > before.Shards.Count / 2);

    /// <summary>Queries the replication state of each replica and updates the set of replicas that can serve reads.</summary>
    private async Task CheckReplicasAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            _broken.Clear();
        }

        var replicas = _routing.Map.Shards.SelectMany(shard => shard.Replicas)
            .Distinct()
            .Select(Nodes.Get)
            .ToLookup(node => node.UnavailableCommands.Contains(ReadOnly.Name));
        if (replicas[true].FirstOrDefault() is { } unreadable)
        {
            Roles.LogCommandDenied(unreadable.Endpoint, ReadOnly.Name, "its keys are read from the master");
        }

        var reports = await Roles.ReadAsync(replicas[false], QueryTimeout, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _replicas = _replicas.With(reports).Without(_broken);
            Volatile.Write(ref _routing, ClusterRouting.Create(_routing.Map, _replicas, Nodes));
        }
    }

    private static string GetNoMasterReason(IReadOnlyList<ClusterMapResponse> responses) => responses.Count == 0
        ? "no node is connected"
        : responses.FirstOrDefault(response => response.Error is not null)?.Error
            ?? "the master of the slot is down and no replica has taken over yet";

    /// <summary>
    /// Updates the slot map and retires the connections to replaced masters, because a paused master could still acknowledge pending writes
    /// when it resumes. A master that sent the redirection itself isn't retired, because it also redirects its pending commands.
    /// </summary>
    private void UpdateMap(Func<SlotMap, SlotMap> change, RedisEndpoint? source = null)
    {
        SlotMap before, map;
        lock (_lock)
        {
            before = _routing.Map;
            map = change(before);
            if (ReferenceEquals(map, before))
            {
                return;
            }

            Volatile.Write(ref _routing, ClusterRouting.Create(map, _replicas, Nodes));
            if (!map.HasSameMasters(before))
            {
                MarkUnstable();

                // Slots can move without sending invalidations, so cached entries could be stale if a slot later moved back.
                ClearNearCache();
            }
        }

        foreach (var shard in before.Shards.Where(shard => map.Shards.All(now => now.Master != shard.Master)))
        {
            if (map.Shards.FirstOrDefault(now => shard.Replicas.Contains(now.Master)) is not { } successor)
            {
                continue;
            }

            Logger.ShardMoved(Name, successor.Master, shard.Master);
            if (shard.Master != source)
            {
                _ = Nodes.RetireAsync(Nodes.Get(shard.Master), $"{successor.Master} now serves its slots", QueryTimeout);
            }
        }
    }
}
