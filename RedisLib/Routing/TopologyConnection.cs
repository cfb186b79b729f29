using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.NearCaching;
using RedisLib.Resp;

namespace RedisLib.Routing;

/// <summary>
/// Sends a call, in every mode, to a node that may serve it, and to another one or again later when that cannot do harm, until
/// it is answered or its deadline has passed.
/// </summary>
internal abstract partial class TopologyConnection : IRedisConnection
{
    /// <summary>Applications name it in their settings of log levels, so that it is a contract and no namespace.</summary>
    private const string LogCategory = "RedisLib.Topologies";

    /// <summary>The time after which a retry is worthwhile: by then a failover has gone a good part of its way.</summary>
    public static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The pause of a call that all nodes have answered "not now", when no news has come.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(25);

    private readonly MasterAbsence _masterAbsence;
    private readonly WriteOrder _order = new();
    private RefreshLoop? _refresh;
    private OwnWrites? _ownWrites;
    private RefreshLoop? _confirming;
    private Deadline? _settling;
    private volatile bool _isDisposed;

    protected TopologyConnection(RedisOptions options, ILoggerFactory loggerFactory)
    {
        Options = options;
        LoggerFactory = loggerFactory;
        Logger = loggerFactory.CreateLogger($"{LogCategory}.{GetType().Name}");
        var nodeLogger = loggerFactory.CreateLogger<NodeConnection>();
        Nodes =
            new NodePool(endpoint => new NodeConnection(NodeOptions(endpoint) with { OptionalSetupCommands = OptionalSetup }, nodeLogger));
        Roles = new RoleReader(options.Name, Logger);
        _masterAbsence = new MasterAbsence(options);
    }

    public string Name => Options.Name;

    public RedisMode Mode => Options.Mode;

    public abstract RedisEndpoint? MasterEndpoint { get; }

    public abstract RedisEndpoint? ReplicaEndpoint { get; }

    public RedisOptions Options { get; }

    protected ILogger Logger { get; }

    protected ILoggerFactory LoggerFactory { get; }

    /// <summary>Commands run on each connection to a data node; a node that withholds one is taken as it is.</summary>
    protected virtual IReadOnlyList<RedisCommand> OptionalSetup => [];

    /// <summary>Whether a replica may answer a read before it has a write that the master has acknowledged.</summary>
    protected virtual bool MayReplicasLag => true;

    /// <summary>Each master with its replicas, at this moment.</summary>
    protected abstract IReadOnlyList<ServingNodes> Shards { get; }

    /// <summary>Whether every key has a master that is connected.</summary>
    protected abstract bool HasAllMasters { get; }

    protected RoleReader Roles { get; }

    /// <summary>
    /// The time that a node has to report its role: as long as for any other command, since no network is faster for this one.
    /// </summary>
    protected TimeSpan AnswerTimeout => RefreshIntervals.AnswerTimeout(Options);

    /// <summary>The connections to the data nodes.</summary>
    protected NodePool Nodes { get; }

    /// <summary>Set when roles, addresses or connections have changed, so that a call that found no node looks again.</summary>
    protected ChangeSignal Changed { get; } = new();

    public async ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        var slot = SlotOf(key);
        var set = RedisCommand.Create("SET", key, value);
        var writing = MayReplicasLag
            ? CallAsync(new Call(set, slot, Access.Write, NewDeadline()) { IsPlainSet = true }, cancellationToken)
            : WriteAsync(set, slot, NewDeadline(), cancellationToken);
        var (_, node) = await writing.ConfigureAwait(false);
        var serving = ServingNodesOf(slot);
        return new WriteResult(node.Endpoint, serving.Master?.Endpoint, serving.AnyReplica);
    }

    public virtual async ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default)
    {
        SharedConnectionRules.Check(command);
        var (reply, _) = await WriteAsync(command, CommandSlot(command), NewDeadline(), cancellationToken).ConfigureAwait(false);
        return reply;
    }

    public virtual async ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default)
    {
        SharedConnectionRules.Check(command);
        var (reply, _) = await CallAsync(command, CommandSlot(command), Access.ReadLatest, cancellationToken).ConfigureAwait(false);
        return reply;
    }

    public async ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default)
    {
        var transaction = new Transaction(commands);
        var slot = transaction.SlotOf(CommandSlot);
        var call = new Call(Transaction.Execute, slot, isRepeatable ? Access.RepeatableWrite : Access.Write, NewDeadline())
        {
            Transaction = transaction,
        };
        var (reply, _) = await CallAsync(call, cancellationToken).ConfigureAwait(false);
        return reply.AsArray();
    }

    public abstract ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default);

    public virtual async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        Changed.Set();
        foreach (var loop in new[] { _refresh, _confirming }.OfType<RefreshLoop>())
        {
            await loop.DisposeAsync().ConfigureAwait(false);
        }

        if (_nearCache is not null)
        {
            await _nearCache.DisposeAsync().ConfigureAwait(false);
        }

        await Nodes.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Sends a command to the master until it is answered, or until its outcome is unknown where the mode has no way to ask for it.
    /// </summary>
    /// <inheritdoc cref="CallAsync(RedisCommand, int, Access, CancellationToken)" path="/exception"/>
    protected virtual ValueTask<(RespValue Reply, NodeConnection Node)> WriteAsync(
        RedisCommand command, int slot, Deadline deadline, CancellationToken cancellationToken) =>
        CallAsync(command, slot, Access.Write, deadline, cancellationToken);

    /// <summary>The deadline of a call that begins now.</summary>
    protected Deadline NewDeadline() => new(Options.TimeProvider, Options.OperationTimeout);

    /// <summary>The slot of a key; any number where the mode has no slots.</summary>
    protected virtual int SlotOf(string key) => 0;

    /// <summary>The slot of a command's keys; any number where the mode has no slots.</summary>
    protected virtual int CommandSlot(RedisCommand command) => 0;

    /// <summary>The nodes that serve a slot at this moment.</summary>
    protected abstract ServingNodes ServingNodesOf(int slot);

    /// <summary>Looks at the topology once.</summary>
    /// <returns>The time until the next look if nothing happens.</returns>
    protected abstract Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken);

    /// <summary>The reason why no master is known, naming the nodes, for the error of a call that waited in vain.</summary>
    protected abstract string DescribeAbsence();

    /// <summary>Takes note of a redirection, if the mode has them.</summary>
    /// <param name="command">The command that was sent.</param>
    /// <param name="reply">The error reply.</param>
    /// <param name="answered">The node that it came from.</param>
    /// <param name="slot">The slot of the call.</param>
    /// <returns>The node that the reply points to, or null when it is no redirection.</returns>
    protected virtual Redirection? Redirect(RedisCommand command, RespValue reply, NodeConnection answered, int slot) => null;

    /// <summary>Notes that the connection to a node broke, before it can be made anew.</summary>
    protected virtual void OnDisconnected(RedisEndpoint endpoint)
    {
    }

    /// <summary>Whether roles have not moved yet, or so long ago that no second switch is to be expected.</summary>
    protected bool HasSettled => _settling is not { HasPassed: false };

    /// <summary>Notes that roles have moved.</summary>
    protected void BeginSettling() => _settling = new Deadline(Options.TimeProvider, RefreshIntervals.AfterSwitch);

    /// <summary>Begins to watch the topology; called at the end of the constructor of each mode.</summary>
    protected void StartRefresh()
    {
        _nearCache = Options.NearCache is { IsOn: true } ? new NearCache(Options, CacheProtocol, NodeOptions, Logger) : null;
        _refresh = new RefreshLoop(Name, LookAsync, Logger);
        if (MayReplicasLag)
        {
            _ownWrites = new OwnWrites();
            var progress = new ReplicaProgress(_ownWrites, Roles, Options);
            _confirming = new RefreshLoop(Name, closing => progress.ConfirmAsync(Shards, closing), Logger);
        }
    }

    /// <summary>Asks for a look at the topology now.</summary>
    protected void TriggerRefresh() => _refresh?.Trigger();

    protected NodeConnectionOptions NodeOptions(RedisEndpoint endpoint) => new()
    {
        Endpoint = endpoint,
        User = Options.User,
        Password = Options.Password,
        Tls = Options.Tls?.For(endpoint, Options.Endpoints),
        ClientName = Options.ClientName,
        ConnectTimeout = Options.ConnectTimeout,
        CommandTimeout = RefreshIntervals.Shorter(Options.CommandTimeout, Options.OperationTimeout),
        TransferTimeout = Options.OperationTimeout,
        TimeProvider = Options.TimeProvider,
        TopologyName = Options.Name,
        Mode = Options.Mode,
        StateChanged = (node, state) =>
        {
            if (!state.IsConnected && !_isDisposed)
            {
                // The server may come back with older data.
                node.ConfirmedRound = 0;
                OnDisconnected(node.Endpoint);
            }

            Changed.Set();
            TriggerRefresh();
        },
    };

    /// <summary>Sends a command to a node that may serve it until it is answered.</summary>
    /// <param name="command">The command.</param>
    /// <param name="slot">The slot whose nodes may serve it.</param>
    /// <param name="access">The kind of the call.</param>
    /// <param name="cancellationToken">Ends the wait; a command that was sent may still run.</param>
    /// <exception cref="RedisServerException">A server refused it.</exception>
    /// <exception cref="RedisUnavailableException">No node answered it in time.</exception>
    /// <exception cref="ObjectDisposedException">The connection is closed.</exception>
    protected ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(
        RedisCommand command, int slot, Access access, CancellationToken cancellationToken) =>
        CallAsync(command, slot, access, NewDeadline(), cancellationToken);

    /// <summary>Sends one of several commands that are one call, and have one deadline.</summary>
    /// <inheritdoc cref="CallAsync(RedisCommand, int, Access, CancellationToken)"/>
    protected ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(
        RedisCommand command, int slot, Access access, Deadline deadline, CancellationToken cancellationToken) =>
        CallAsync(new Call(command, slot, access, deadline), cancellationToken);

    /// <summary>
    /// Looks at the topology once. Other nodes name a dead master for a while, so only its connection tells that it serves.
    /// </summary>
    private async Task<TimeSpan> LookAsync(CancellationToken cancellationToken)
    {
        var pause = await RefreshAsync(cancellationToken).ConfigureAwait(false);
        _nearCache?.Follow([.. Shards.Select(shard => shard.Master).OfType<NodeConnection>()]);
        if (HasAllMasters)
        {
            _masterAbsence.End();
            return pause;
        }

        return _masterAbsence.Note(isRefused: Nodes.Nodes is [_, ..] nodes && nodes.All(node => node.IsRefused));
    }
}
