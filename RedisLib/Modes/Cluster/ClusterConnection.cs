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
    private const int NodesAskedWhenSettled = 1;

    private const int NodesAskedWhenUnsettled = 8;

    /// <summary>The READONLY command, which enables reads on a replica and has no effect on a master.</summary>
    private static readonly RedisCommand ReadOnly = RedisCommand.Create("READONLY");

    private readonly Lock _lock = new();
    private readonly HashSet<RedisEndpoint> _broken = [];
    private ClusterRouting _routing = ClusterRouting.Empty;
    private ClusterReplicas _replicas = ClusterReplicas.None;
    private IReadOnlyList<RedisEndpoint> _known = [];
    private string _absence = "no node has responded yet";
    private int _turn;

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

    public override async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var known = Volatile.Read(ref _known);
        var endpoints = known.Count > 0 ? known : Options.Endpoints;
        return ClusterJudge.Describe(await ClusterNodeReport.ReadAsync(
            endpoints.Select(Nodes.Get), Roles, AnswerTimeout, cancellationToken).ConfigureAwait(false));
    }

    public ValueTask<FillResult> FillAsync(int count, CancellationToken cancellationToken = default) =>
        ClusterFill.RunAsync(this, count, () => Volatile.Read(ref _routing).Map, cancellationToken);

    public async ValueTask<IReadOnlyDictionary<string, string>> ClusterInfoAsync(CancellationToken cancellationToken = default)
    {
        var (reply, _) = await CallAsync(ClusterNodeReport.InfoCommand, CommandKeys.NoSlot, Access.Read, cancellationToken)
            .ConfigureAwait(false);
        return InfoReply.Parse(reply.AsString());
    }

    public async ValueTask<IReadOnlyList<ClusterNode>> ClusterNodesAsync(CancellationToken cancellationToken = default)
    {
        var (reply, node) = await CallAsync(ClusterNodesReply.Command, CommandKeys.NoSlot, Access.Read, cancellationToken)
            .ConfigureAwait(false);
        return ClusterNodesReply.Parse(reply.AsString(), node.Endpoint);
    }

    protected override IReadOnlyList<RedisCommand> OptionalSetup => [ReadOnly];

    /// <summary>
    /// Gets a tracking protocol that caches missing keys only briefly. During slot migration, new keys are created on the target node,
    /// which doesn't know that it should invalidate this client's cache.
    /// </summary>
    protected override CacheProtocol CacheProtocol => new TrackingProtocol { LifeOfAbsence = TrackingProtocol.Lease };

    protected override IReadOnlyList<ServingNodes> Shards => Volatile.Read(ref _routing).Shards;

    protected override bool HasAllMasters => Volatile.Read(ref _routing).IsSettled;

    protected override int SlotOf(string key) => HashSlot.Of(key);

    protected override int CommandSlot(RedisCommand command) => CommandKeys.SlotOf(command);

    protected override ServingNodes ServingNodesOf(int slot) =>
        Volatile.Read(ref _routing).Serving(slot, slot < 0 ? Interlocked.Increment(ref _turn) : 0);

    protected override string DescribeAbsence() => Volatile.Read(ref _absence);

    /// <summary>Handles MOVED and ASK redirections. A MOVED redirection also updates the slot map.</summary>
    protected override Redirection? Redirect(RedisCommand command, RespValue reply, NodeConnection answered, int slot)
    {
        var redirection = Redirection.Parse(command, reply, answered.Endpoint, slot, out var moved);
        if (redirection is { IsAsking: false, Target: var target })
        {
            TakeOver(map => map.WithMoved(moved, target), teller: answered.Endpoint);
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
            Volatile.Write(ref _routing, ClusterRouting.Of(_routing.Map, _replicas, Nodes));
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
        var isSettled = _routing.IsSettled;
        var (map, answers) = await ReadMapAsync(
            connected.Take(isSettled ? NodesAskedWhenSettled : NodesAskedWhenUnsettled), cancellationToken)
            .ConfigureAwait(false);
        if (isSettled && !map.HasMastersOf(_routing.Map))
        {
            // Confirm the change with more nodes. One node's view may be stale, such as a paused master that doesn't know it was replaced.
            (map, answers) = await ReadMapAsync(connected.Take(NodesAskedWhenUnsettled), cancellationToken).ConfigureAwait(false);
        }

        if (!ReferenceEquals(map.WithNewerOf(_routing.Map), map))
        {
            // Some replies have older epochs than the current slot map. Query all connected nodes before accepting an older map.
            (map, answers) = await ReadMapAsync(connected, cancellationToken).ConfigureAwait(false);
        }

        if (map.Shards.Count > 0)
        {
            TakeOver(before => IsOfMajority(answers, before) ? map : map.WithNewerOf(before));
            await CheckReplicasAsync(cancellationToken).ConfigureAwait(false);
            map = _routing.Map;
            Volatile.Write(ref _known, ClusterMapReader.KnownNodes(map, answers));
            Nodes.Keep((map.IsComplete ? _known : _known.Concat(Options.Endpoints)).ToHashSet());
        }

        Volatile.Write(ref _absence, Absence(answers));
        Changed.Set();
        return RefreshIntervals.Settled;
    }

    /// <summary>
    /// Routes a command to all nodes, to the masters of several slots, or to a single shard, depending on the command and its keys.
    /// </summary>
    private async ValueTask<RespValue> RunAsync(RedisCommand command, Access access, CancellationToken cancellationToken)
    {
        SharedConnectionRules.Check(command);
        if (CommandPolicy.Of(command) is { } policy)
        {
            var onMasters = access == Access.Write ? Access.Write : Access.RepeatableWrite;
            return await ExecuteOnAllAsync(command, policy, onMasters, cancellationToken).ConfigureAwait(false);
        }

        var slot = CommandKeys.SlotOf(command);
        return slot == CommandKeys.CrossSlot
            ? await ExecuteBySlotAsync(command, access, cancellationToken).ConfigureAwait(false)
            : (await CallAsync(command, slot, access, cancellationToken).ConfigureAwait(false)).Reply;
    }

    private async Task<(SlotMap Map, IReadOnlyList<ClusterMapAnswer> Answers)> ReadMapAsync(
        IEnumerable<NodeConnection> nodes, CancellationToken cancellationToken)
    {
        var answers = await ClusterMapReader.ReadAsync(nodes, AnswerTimeout, cancellationToken).ConfigureAwait(false);
        return (SlotMap.Create(ClusterMapReader.WithFreshReplicas(answers)), answers);
    }

    /// <summary>
    /// Returns whether the replies can replace the slot map even if their epochs are lower. This requires replies from a majority of the
    /// masters and no recent failover.
    /// </summary>
    /// <remarks>Epochs can decrease when a cluster is recreated or slots are assigned manually.</remarks>
    private bool IsOfMajority(IReadOnlyList<ClusterMapAnswer> answers, SlotMap before) =>
        before.Shards.Count == 0 || (HasSettled && answers.Count(answer => answer.IsOfMaster) > before.Shards.Count / 2);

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
            .ToLookup(node => node.Withheld.Contains(ReadOnly.Name));
        if (replicas[true].FirstOrDefault() is { } unreadable)
        {
            Roles.TellWithheld(unreadable.Endpoint, ReadOnly.Name, "its keys are read from the master");
        }

        var reports = await Roles.ReadAsync(replicas[false], AnswerTimeout, cancellationToken).ConfigureAwait(false);
        lock (_lock)
        {
            _replicas = _replicas.With(reports).Without(_broken);
            Volatile.Write(ref _routing, ClusterRouting.Of(_routing.Map, _replicas, Nodes));
        }
    }

    private static string Absence(IReadOnlyList<ClusterMapAnswer> answers) => answers.Count == 0
        ? "no node is connected"
        : answers.FirstOrDefault(answer => answer.Problem is not null)?.Problem
            ?? "the master of the slot is down and no replica has taken over yet";

    /// <summary>
    /// Updates the slot map and retires the connections to replaced masters, because a paused master could still acknowledge pending writes
    /// when it resumes. A master that sent the redirection itself isn't retired, because it also redirects its pending commands.
    /// </summary>
    private void TakeOver(Func<SlotMap, SlotMap> change, RedisEndpoint? teller = null)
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

            Volatile.Write(ref _routing, ClusterRouting.Of(map, _replicas, Nodes));
            if (!map.HasMastersOf(before))
            {
                BeginSettling();

                // Slots can move without sending invalidations, so cached entries could be stale if a slot later moved back.
                EmptyNearCache();
            }
        }

        foreach (var shard in before.Shards.Where(shard => map.Shards.All(now => now.Master != shard.Master)))
        {
            if (map.Shards.FirstOrDefault(now => shard.Replicas.Contains(now.Master)) is not { } successor)
            {
                continue;
            }

            Logger.ShardMoved(Name, successor.Master, shard.Master);
            if (shard.Master != teller)
            {
                _ = Nodes.RetireAsync(Nodes.Get(shard.Master), $"{successor.Master} now serves its slots", AnswerTimeout);
            }
        }
    }
}
