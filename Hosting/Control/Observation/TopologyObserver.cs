using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Control.Observation;

/// <summary>
/// Polls the nodes of a topology and publishes immutable snapshots: a description of the whole topology, its statistics, and each node's
/// own view. It uses the administrator's connection to each node, which injected faults don't affect.
/// </summary>
/// <remarks>
/// The observer has no timer. It polls when a consumer asks, and all consumers share the results. To follow a topology, call
/// <see cref="NextAsync"/> in a loop.
/// </remarks>
internal sealed class TopologyObserver : IAsyncDisposable
{
    /// <summary>The time after which a node's reply is overdue. It lets the live page show a silent node within 0.5 s.</summary>
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromMilliseconds(300);

    /// <summary>The time for which a node's reply is reused. It is short, because lag is the difference between two replies.</summary>
    private static readonly TimeSpan NodeMaxAge = TimeSpan.FromMilliseconds(50);

    /// <summary>The age at which the statistics are refreshed. With the watcher's interval, that is every two seconds.</summary>
    private static readonly TimeSpan StatisticsMaxAge = TimeSpan.FromSeconds(1.5);

    /// <summary>The time that a node has to report its statistics.</summary>
    private static readonly TimeSpan StatisticsTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Requests the sections that any consumer needs. A server ignores the sections that it doesn't have.</summary>
    private static readonly RedisCommand InfoCommand =
        RedisCommand.Create("INFO", "server", "clients", "memory", "persistence", "stats", "replication", "keyspace", "raft", "sentinel");

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<RedisEndpoint, SharedPoll<NodeSnapshot>> _nodes = new();
    private readonly SharedPoll<TopologyDescription> _description;
    private readonly SharedPoll<TopologyStatistics> _statistics;
    private readonly Func<IReadOnlyList<TopologyNode>> _getDataNodes;
    private readonly TimeProvider _time;
    private volatile Lazy<INodeAdministrator>? _administrator;

    /// <summary>Initializes a new instance.</summary>
    /// <param name="getDataNodes">Returns the data nodes that are currently part of the topology.</param>
    /// <param name="record">Returns the description to publish. Calls are serialized and in chronological order.</param>
    /// <param name="time">The time provider.</param>
    public TopologyObserver(
        Func<IReadOnlyList<TopologyNode>> getDataNodes, Func<TopologyDescription, TopologyDescription> record, TimeProvider time)
    {
        (_getDataNodes, _time) = (getDataNodes, time);
        _description = new(DescribeAsync, time, record) { Published = (description, duration) => Published?.Invoke(description, duration) };
        _statistics = new(ReadStatisticsAsync, time);
    }

    /// <summary>Gets the command that is sent to each master in addition to <c>INFO</c>, or null.</summary>
    public RedisCommand? MasterQuery { get; init; }

    /// <summary>Gets or sets a function that acts on each description before it's published, and can add problems to it.</summary>
    public Func<TopologyDescription, Task<TopologyDescription>> Inspect { get; set; } = Task.FromResult;

    /// <inheritdoc cref="SharedPoll{T}.Published"/>
    public Action<TopologyDescription, TimeSpan>? Published { get; init; }

    /// <summary>Gets the latest description, or null before the first poll, which the watcher makes once the topology is formed.</summary>
    public TopologyDescription? Description => _description.Latest;

    public TopologyStatistics Statistics => _statistics.Latest ?? TopologyStatistics.None;

    /// <summary>Gets the topology administrator. The observer polls the nodes over its connections.</summary>
    public INodeAdministrator Administrator => _administrator?.Value ?? throw new RedisAdministrationException("No node has started yet.");

    /// <summary>Starts observing the specified topology.</summary>
    /// <remarks>
    /// Connection failures aren't logged, because they're expected while servers start. An unreachable node is reported in
    /// <see cref="Description"/> instead.
    /// </remarks>
    public void Start(TopologySpecification specification) => Start(() => (INodeAdministrator)TopologyAdministrator.Create(specification));

    /// <summary>Supplies the administrator. It's created on first use, so that it doesn't retry nodes that haven't started yet.</summary>
    public void Start(Func<INodeAdministrator> createAdministrator) => _administrator = new(createAdministrator);

    /// <summary>Returns a description from a poll that starts now.</summary>
    public Task<TopologyDescription> PollAsync(CancellationToken cancellationToken) =>
        _description.PollAsync().WaitAsync(cancellationToken);

    /// <summary>Waits for the next description. If the topology isn't formed yet, this includes waiting until it is.</summary>
    /// <param name="interval">The time after which the observer polls, if no other consumer has polled. It can be infinite.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    public async Task<TopologyDescription> NextAsync(TimeSpan interval, CancellationToken cancellationToken)
    {
        var next = _description.Next;
        return await TryWaitAsync(next, Description is null ? Timeout.InfiniteTimeSpan : interval, cancellationToken).ConfigureAwait(false)
            ? Description!
            : await _description.ShareAsync(TimeSpan.Zero).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the latest snapshot of a node, without polling it.</summary>
    public NodeSnapshot GetNode(RedisEndpoint node)
    {
        var poll = GetPoll(node);
        var isOverdue = poll.WaitingTime > OverdueAfter;
        var latest = poll.Latest ?? new(node);
        return isOverdue ? latest with { Response = NodeResponse.Silent } : latest;
    }

    /// <summary>Returns a snapshot of a node from a poll that starts now. The node is silent if the timeout elapses first.</summary>
    public async Task<NodeSnapshot> PollNodeAsync(RedisEndpoint node, TimeSpan timeout, CancellationToken cancellationToken) =>
        GetPoll(node).PollAsync() is var poll && await TryWaitAsync(poll, timeout, cancellationToken).ConfigureAwait(false)
            ? await poll.ConfigureAwait(false)
            : GetNode(node) with { Response = NodeResponse.Silent };

    /// <summary>
    /// Refreshes the snapshots of several nodes. It waits at most for the timeout, and not at all for a node that is already silent, so one
    /// node doesn't delay the others. A later reply still updates its snapshot.
    /// </summary>
    public Task RefreshNodesAsync(IEnumerable<RedisEndpoint> nodes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var polls =
            from node in nodes
            let poll = GetPoll(node).ShareAsync(NodeMaxAge)
            where GetNode(node).Response != NodeResponse.Silent
            select poll;
        return TryWaitAsync(Task.WhenAll(polls), timeout, cancellationToken);
    }

    public ValueTask DisposeAsync() =>
        Interlocked.Exchange(ref _administrator, null) is { IsValueCreated: true } created ? created.Value.DisposeAsync() : default;

    /// <summary>Updates the list of data nodes that <see cref="Administrator"/> queries.</summary>
    private void UpdateDataNodes()
    {
        lock (_gate)
        {
            Administrator.SetDataNodes(_getDataNodes());
        }
    }

    private SharedPoll<NodeSnapshot> GetPoll(RedisEndpoint node) =>
        _nodes.GetOrAdd(node, static (endpoint, self) => new(() => self.ReadNodeAsync(endpoint), self._time), this);

    private async Task<bool> TryWaitAsync(Task task, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await task.WaitAsync(timeout, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    private async Task<TopologyDescription> DescribeAsync()
    {
        UpdateDataNodes();
        _ = _statistics.ShareAsync(StatisticsMaxAge);
        var now = await Administrator.DescribeAsync(CancellationToken.None).ConfigureAwait(false);

        // Ask again if a node has just stopped responding, because a healthy node can miss the half-second timeout on a busy machine.
        if (Description is { } before && NodeStatus.GetUnresponsiveNodes(now).Except(NodeStatus.GetUnresponsiveNodes(before)).Any())
        {
            now = await Administrator.DescribeAsync(CancellationToken.None).ConfigureAwait(false);
        }

        return await Inspect(now).ConfigureAwait(false);
    }

    private async Task<TopologyStatistics> ReadStatisticsAsync()
    {
        var nodes = _getDataNodes().Select(node => node.Endpoint).ToArray();
        await RefreshNodesAsync(nodes, StatisticsTimeout, CancellationToken.None).ConfigureAwait(false);
        return new(nodes.Select(node => (Endpoint: node, Snapshot: GetNode(node)))
            .Where(node => node.Snapshot.Response == NodeResponse.Replied)
            .ToDictionary(node => node.Endpoint, node => NodeStatistics.Read(node.Snapshot.Info)));
    }

    private async Task<NodeSnapshot> ReadNodeAsync(RedisEndpoint node)
    {
        try
        {
            var connection = Administrator.GetConnection(node);
            var info = ReplyFields.ParseInfo(await connection.ExecuteAsync(InfoCommand).ConfigureAwait(false));
            var snapshot = new NodeSnapshot(node) { Response = NodeResponse.Replied, Info = info };
            return snapshot.IsMaster && MasterQuery is { } query
                ? snapshot with { MasterReply = await connection.ExecuteAsync(query).ConfigureAwait(false) }
                : snapshot;
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            // An error during the handshake is the inner exception of a connection failure.
            var isRejected = failure.GetBaseException() is RedisServerException;
            return GetNode(node) with { Response = isRejected ? NodeResponse.Rejected : NodeResponse.Silent };
        }
    }
}
