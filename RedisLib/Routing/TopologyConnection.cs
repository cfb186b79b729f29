using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Routing;

/// <summary>
/// Sends a call, in every mode, to a node that may serve it, and to another one or again later when that cannot do harm, until
/// it is answered or its deadline has passed.
/// </summary>
internal abstract partial class TopologyConnection : IRedisConnection
{
    /// <summary>Applications name it in their settings of log levels, so that it is a contract and no namespace.</summary>
    private const string LogCategory = "RedisLib.Topologies";

    /// <summary>The time after which it is worth to call again: by then a failover has gone a good part of its way.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>The pause of a call that all nodes have answered "not now", when no news has come.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(25);

    private readonly MasterAbsence _masterAbsence;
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
        Nodes = new NodePool(endpoint => new NodeConnection(NodeOptions(endpoint) with { OptionalSetupCommands = OptionalSetup }, nodeLogger));
        Roles = new RoleReader(options.Name, Logger);
        _masterAbsence = new MasterAbsence(options);
    }

    public string Name => Options.Name;

    public RedisMode Mode => Options.Mode;

    public abstract RedisEndpoint? MasterEndpoint { get; }

    public abstract RedisEndpoint? ReplicaEndpoint { get; }

    protected RedisOptions Options { get; }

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

    /// <summary>Reads the roles of data nodes.</summary>
    protected RoleReader Roles { get; }

    /// <summary>The time that a node has to say what it is: as long as for any other command, since no network is faster for this one.</summary>
    protected TimeSpan AnswerTimeout => RefreshIntervals.AnswerTimeout(Options);

    /// <summary>The connections to the data nodes.</summary>
    protected NodePool Nodes { get; }

    /// <summary>Set when roles, addresses or connections have changed, so that a call that found nobody looks again.</summary>
    protected ChangeSignal Changed { get; } = new();

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        ReadAsync(key, Access.Read, cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        ReadAsync(key, Access.ReadAnywhere, cancellationToken);

    public async ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        var slot = SlotOf(key);
        var set = RedisCommand.Create("SET", key, value);
        var deadline = NewDeadline();
        NodeConnection node;
        try
        {
            (_, node) = await WriteAsync(set, slot, deadline, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisUnavailableException unknown) when (unknown.MayHaveBeenApplied)
        {
            if (await TrySettleAsync(set, slot, deadline, cancellationToken).ConfigureAwait(false) is not { } successor)
            {
                throw;
            }

            node = successor;
        }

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

        await Nodes.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Sends a command to the master until it is answered, or until its outcome is unknown where the mode has no way to ask for it.</summary>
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

    /// <summary>Takes note that the connection to a node broke, before it can be made anew.</summary>
    protected virtual void OnDisconnected(RedisEndpoint endpoint)
    {
    }

    /// <summary>Whether roles have not moved yet, or so long ago that no second switch is to be expected.</summary>
    protected bool HasSettled => _settling is not { HasPassed: false };

    /// <summary>Takes note that roles have moved.</summary>
    protected void BeginSettling() => _settling = new Deadline(Options.TimeProvider, RefreshIntervals.AfterSwitch);

    /// <summary>Begins to watch the topology; called at the end of the constructor of each mode.</summary>
    protected void StartRefresh()
    {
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

    /// <summary>The options of the connection to a node.</summary>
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
    /// <exception cref="RedisUnavailableException">Nobody answered it in time.</exception>
    /// <exception cref="ObjectDisposedException">The connection is closed.</exception>
    protected ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(RedisCommand command, int slot, Access access, CancellationToken cancellationToken) =>
        CallAsync(command, slot, access, NewDeadline(), cancellationToken);

    /// <summary>Sends one of several commands that are one call, and have one deadline.</summary>
    /// <inheritdoc cref="CallAsync(RedisCommand, int, Access, CancellationToken)"/>
    protected ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(
        RedisCommand command, int slot, Access access, Deadline deadline, CancellationToken cancellationToken) =>
        CallAsync(new Call(command, slot, access, deadline), cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(Call call, CancellationToken cancellationToken)
    {
        while (true)
        {
            var change = Changed.Next;
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var node = Choose(call, out var redirection);
            if (node is null)
            {
                await WaitAsync(call, change, cancellationToken).ConfigureAwait(false);
                continue;
            }

            RespValue reply;
            try
            {
                reply = await SendAsync(call, node, redirection, cancellationToken).ConfigureAwait(false);
            }
            catch (RedisConnectionException exception)
            {
                AfterFailure(call, node, exception);
                continue;
            }
            finally
            {
                _ownWrites?.Note(call);
            }

            if (call.IsWrite && !reply.IsError && node.WhyReplaced is { } reason)
            {
                AfterFailure(call, node, new RedisConnectionException($"{node.Endpoint}: {reason}", node.Endpoint, mayHaveBeenApplied: true));
                continue;
            }

            if (reply.IsError ? IsAnswer(call, node, reply) : !reply.IsNull || redirection is not null || IsAbsent(call, node))
            {
                return (reply, node);
            }
        }
    }

    /// <summary>
    /// Looks at the topology once. Other nodes name a dead master for a while, so only its connection tells that it serves.
    /// </summary>
    private async Task<TimeSpan> LookAsync(CancellationToken cancellationToken)
    {
        var pause = await RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (HasAllMasters)
        {
            _masterAbsence.End();
            return pause;
        }

        return _masterAbsence.Note(isRefused: Nodes.Nodes is [_, ..] nodes && nodes.All(node => node.IsRefused));
    }

    private async ValueTask<ReadResult> ReadAsync(string key, Access access, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        var slot = SlotOf(key);
        var (reply, node) = await CallAsync(RedisCommand.Create("GET", key), slot, access, cancellationToken).ConfigureAwait(false);
        var serving = ServingNodesOf(slot);
        return new ReadResult(reply.IsNull ? null : reply.AsBytes(), node.Endpoint, serving.Master?.Endpoint, serving.AnyReplica);
    }

    private NodeConnection? Choose(Call call, out Redirection? redirection)
    {
        redirection = call.Redirection;
        call.Redirection = null;
        if (redirection is { } target)
        {
            return Nodes.Get(target.Target);
        }

        var serving = ServingNodesOf(call.Slot);
        var turn = (uint)Random.Shared.Next();
        var node = serving.Choose(call.Access, Options.ReadFrom!.Value, turn, call.Avoided);
        return node is not null && node != serving.Master && _ownWrites?.HasWrittenAfter(node.ConfirmedRound, call.Command) == true
            ? serving.Choose(Access.ReadLatest, ReadPreference.Master, turn, call.Avoided)
            : node;
    }

    /// <summary>Sends once. An attempt made at once ends by the connection's own time-out; only later ones need the deadline's.</summary>
    private ValueTask<RespValue> SendAsync(Call call, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken) =>
        call.LastFailure is null && !call.HasWaited
            ? call.SendToAsync(node, isAsking: false, cancellationToken)
            : SendLateAsync(call, node, redirection, cancellationToken);

    private async ValueTask<RespValue> SendLateAsync(
        Call call, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken)
    {
        if (call.LastFailure is not null)
        {
            RedisTelemetry.CountRetry(Name, call.LastFailure is RedisServerException refusal ? refusal.Code : "connection");
        }

        using var timeout = new CancellationTokenSource(call.Deadline.Remaining, Options.TimeProvider);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await call.SendToAsync(node, redirection is { IsAsking: true }, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            call.LastFailure = new RedisConnectionException($"{node.Endpoint}: no reply before the call's deadline (OperationTimeout)", node.Endpoint, call.IsWrite);
            throw Unavailable(call, mayHaveBeenApplied: call.IsWrite, call.LastFailure.Message);
        }
    }

    /// <summary>Decides what an error reply means for the call.</summary>
    /// <returns>Whether the call is over; if not, it is to be sent again.</returns>
    private bool IsAnswer(Call call, NodeConnection node, RespValue reply)
    {
        if (Redirect(call.Command, reply, node, call.Slot) is { } redirection)
        {
            // Redirections are followed at once, but a call that goes round in circles waits for news between the rounds.
            call.Redirection = call.Redirections++ < Redirection.MaxInARow ? redirection : null;
            call.LastFailure = ToException(reply, node);
            RedisTelemetry.CountRedirection(Name, reply.ErrorCode);
            return false;
        }

        var verdict = ReplyVerdicts.Of(call.Command.Name, reply.AsString());
        if (verdict == ReplyVerdict.Final)
        {
            // That a node does not know the command says nothing about another one that may have applied it.
            var refusal = ToException(reply, node);
            throw call.IsOutcomeUnknown && IsUnknownCommand(refusal.ServerMessage)
                ? Unavailable(call.Command, mayHaveBeenApplied: true, refusal.ServerMessage, call.LastFailure)
                : refusal;
        }

        call.LastFailure = ToException(reply, node);
        if (verdict == ReplyVerdict.OutcomeUnknown)
        {
            AfterUnknownOutcome(call, reply.AsString());
        }

        if (verdict != ReplyVerdict.TryElsewhere)
        {
            TriggerRefresh();
        }

        call.Avoid(node);
        return false;
    }

    /// <summary>Decides whether the word of a node that was chosen for a read is the answer: that there is nothing.</summary>
    /// <returns>Whether it is; if not, the call goes to the master, which knows or knows who does.</returns>
    private bool IsAbsent(Call call, NodeConnection node)
    {
        if (call.IsWrite || ServingNodesOf(call.Slot).WhoKnowsBetterThan(node, call.Avoided) is not { } master)
        {
            return true;
        }

        call.Redirection = new Redirection(master.Endpoint, IsAsking: false);
        return false;
    }

    private void AfterFailure(Call call, NodeConnection node, RedisConnectionException exception)
    {
        TriggerRefresh();
        call.LastFailure = exception;
        if (exception.MayHaveBeenApplied)
        {
            AfterUnknownOutcome(call, exception.Message);
        }

        call.Avoid(node);
    }

    /// <summary>Ends a write that must not be sent twice; others go on.</summary>
    private void AfterUnknownOutcome(Call call, string reason)
    {
        call.IsOutcomeUnknown |= call.IsWrite;
        if (call.Access == Access.Write)
        {
            throw Unavailable(call, mayHaveBeenApplied: true, reason);
        }
    }

    /// <summary>Waits for news when no node can be asked now.</summary>
    private async Task WaitAsync(Call call, Task change, CancellationToken cancellationToken)
    {
        var remaining = call.Deadline.Remaining;
        var waited = Options.OperationTimeout - remaining;
        if (remaining == TimeSpan.Zero || (_masterAbsence.IsOutage && waited >= Options.OutageTimeout))
        {
            var reason = call.LastFailure?.Message ?? DescribeAbsence(call);
            throw Unavailable(call, call.IsOutcomeUnknown, $"{reason}; the call waited {waited.TotalMilliseconds:F0} ms (OperationTimeout)");
        }

        // Nodes that said "not now" may be asked again after a pause; where there is nobody at all, only news help.
        call.HasWaited = true;
        var pause = call.Avoided.Count > 0 || call.Redirections > 0 ? RetryPause : remaining;
        call.AvoidNobody();
        call.Redirections = 0;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _ = await Task.WhenAny(change, Task.Delay(pause < remaining ? pause : remaining, Options.TimeProvider, ended.Token)).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>The reason why there was nobody to ask: the master is known and its connection is down, or none is known.</summary>
    private string DescribeAbsence(Call call) => ServingNodesOf(call.Slot).Master is { } master
        ? master.WhyNotConnected ?? $"{master.Endpoint}: the connection came too late for this call"
        : DescribeAbsence();

    /// <summary>Whether an error says that the server has no such command: <c>ERR unknown command 'FOO', ...</c>, in quotes of either kind.</summary>
    /// <param name="error">The whole text of the error.</param>
    /// <param name="command">The command, or nothing for any.</param>
    protected static bool IsUnknownCommand(string error, string command = "")
    {
        const string Start = "ERR unknown command ";
        return error.StartsWith(Start, StringComparison.OrdinalIgnoreCase) && error.AsSpan(Start.Length).TrimStart("'`").StartsWith(command, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The error of a call that nobody answered.</summary>
    protected RedisUnavailableException Unavailable(RedisCommand command, bool mayHaveBeenApplied, string reason, RedisException? cause = null)
    {
        var advice = mayHaveBeenApplied
            ? "It may have been applied: read the key before you write it again."
            : "Try again in a second; if this stays, look whether that node runs and can be reached.";
        return new($"{Name}: {command.Name} was not answered: {reason}. {advice}", RetryAfter, mayHaveBeenApplied, cause);
    }

    private RedisUnavailableException Unavailable(Call call, bool mayHaveBeenApplied, string reason) =>
        Unavailable(call.Command, mayHaveBeenApplied, reason, call.LastFailure);

    private static RedisServerException ToException(RespValue reply, NodeConnection node) => new(reply.ErrorCode, reply.AsString(), node.Endpoint);
}
