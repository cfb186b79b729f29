using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Connections;

/// <summary>
/// Represents a multiplexed connection to a single Redis node. Any number of callers can share it, and their commands are pipelined. It
/// connects in the background and reconnects automatically until it is disposed.
/// </summary>
/// <remarks>
/// <para>While the connection is down, calls throw <see cref="RedisConnectionException"/> with
/// <see cref="RedisConnectionException.MayHaveBeenApplied"/> set to false. A call fails immediately if the last connection attempt failed.
/// If the connection was only just lost, the call first waits up to 100 milliseconds, which hides brief interruptions. Failing
/// over to another node is the caller's responsibility.</para>
/// <para>Blocking commands (BLPOP, WAIT, XREAD BLOCK) block every caller that shares the connection.</para>
/// <para>A dedicated thread reads replies. Continuations run on the thread pool, except when only one command is in flight: that
/// continuation runs inline on the reader thread. If it blocks, a new thread takes over reading within tens of milliseconds, and the link
/// uses the thread pool for all later continuations.</para>
/// </remarks>
public sealed class NodeConnection : IAsyncDisposable
{
    /// <summary>
    /// The time that a call waits for the connection to be restored after a disconnect. This is long enough to reconnect to a running
    /// server on the same machine or local network.
    /// </summary>
    internal static readonly TimeSpan ReconnectGrace = TimeSpan.FromMilliseconds(100);

    private readonly NodeConnectionOptions _options;
    private readonly NodeTelemetry _telemetry;
    private readonly LinkManager _linkManager;

    /// <summary>Initializes a new connection and starts connecting in the background.</summary>
    /// <param name="options">The connection options.</param>
    /// <param name="logger">The logger, or <see langword="null"/> to disable logging.</param>
    /// <exception cref="RedisConfigurationException">An option is invalid.</exception>
    public NodeConnection(NodeConnectionOptions options, ILogger<NodeConnection>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _options = options;
        _telemetry = new NodeTelemetry(options.Endpoint, options.Database, options.TopologyName, options.Mode);
        _linkManager = new LinkManager(this, options, _telemetry, logger ?? NullLogger<NodeConnection>.Instance);
        RedisTelemetry.Register(_telemetry, () => PendingCommands);
        _linkManager.Start();
    }

    /// <summary>Gets the endpoint of the node.</summary>
    public RedisEndpoint Endpoint => _options.Endpoint;

    /// <summary>Gets a value indicating whether the connection is currently established.</summary>
    public bool IsConnected => _linkManager.Link is { BreakReason: null };

    /// <summary>Gets the negotiated RESP version, or <see langword="null"/> while the connection is down.</summary>
    internal RespVersion? Protocol => _linkManager.Link?.Protocol;

    /// <summary>
    /// Gets or sets the reason that this server was replaced by another, or null if it wasn't. Writes that a replaced server acknowledges
    /// may be lost.
    /// </summary>
    internal string? ReplacedReason { get; set; }

    /// <summary>
    /// Gets or sets the latest write epoch that this replica is known to have replicated, or 0 if there is none. It is used for
    /// read-your-writes consistency.
    /// </summary>
    internal long ConfirmedEpoch
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>
    /// Gets the second connection that carries this node's writes, or null if writes don't wait for replicas. It is dropped and closed
    /// together with this connection.
    /// </summary>
    internal WriteConnection? Writes { get; init; }

    /// <summary>Gets the current TCP connection. While the connection is down, the link is either null or broken.</summary>
    internal NodeLink? Link => _linkManager.Link;

    /// <summary>Gets a value indicating whether the last connection attempt failed.</summary>
    internal bool HasFailed => _linkManager.Failure is not null;

    /// <summary>Gets a value indicating whether the last connection attempt failed with an authentication or permission error.</summary>
    internal bool HasAuthFailure => ConnectFailureMessage.IsAuthFailure(_linkManager.Failure);

    /// <summary>Gets the number of commands that are waiting for a reply.</summary>
    internal int PendingCommands => _linkManager.Link?.PendingCount ?? 0;

    /// <summary>Gets a message that names the node and explains why it isn't connected, or null if it is connected.</summary>
    internal string? DisconnectedReason => IsConnected ? null : $"{Endpoint}: {DescribeDisconnect()}";

    /// <summary>
    /// Gets the names of the optional setup commands that the server doesn't support or that the user isn't permitted to run. The list is
    /// empty while the connection is down.
    /// </summary>
    internal IReadOnlyList<string> UnavailableCommands => _linkManager.Link?.UnavailableCommands ?? [];

    /// <summary>Gets the time since a large request or reply last made progress, or null while the connection is down.</summary>
    internal TimeSpan? TimeSinceTransfer => _linkManager.Link?.TimeSinceTransfer;

    /// <summary>
    /// Gets a value indicating whether a large request or reply is being transferred, which delays the replies to later commands.
    /// </summary>
    internal bool IsTransferring => IsConnected && TimeSinceTransfer < _options.CommandTimeout;

    /// <summary>Waits until the connection is established.</summary>
    /// <param name="cancellationToken">A token to cancel the wait. Connection attempts continue in the background.</param>
    /// <exception cref="RedisConnectionException">
    /// The connect timeout elapsed, the server rejected the credentials, or the connection was closed.
    /// </exception>
    public async Task WaitUntilConnectedAsync(CancellationToken cancellationToken = default)
    {
        var deadline = new Deadline(_options.TimeProvider, _options.ConnectTimeout);
        while (true)
        {
            var change = _linkManager.NextChange;
            if (IsConnected)
            {
                return;
            }

            if (deadline.HasPassed || _linkManager.IsClosed || HasAuthFailure)
            {
                throw NotConnected();
            }

            await WaitAsync(change, deadline, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a command and returns its reply. An error reply is returned as a value instead of being thrown.</summary>
    /// <param name="command">The command to send.</param>
    /// <param name="cancellationToken">A token to cancel the wait. A command that was already sent may still run.</param>
    /// <exception cref="RedisConnectionException">The connection is down or was lost, or the command timed out.</exception>
    public ValueTask<RespValue> SendAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        SendAsync(command, throwsErrors: false, cancellationToken);

    /// <summary>Sends a command and returns its reply. An error reply is thrown as an exception.</summary>
    /// <inheritdoc cref="SendAsync(RedisCommand, CancellationToken)"/>
    /// <exception cref="RedisServerException">The server returned an error.</exception>
    public ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        SendAsync(command, throwsErrors: true, cancellationToken);

    /// <summary>
    /// Sends commands as one contiguous batch and returns all their replies. Commands from other callers aren't interleaved, so a batch can
    /// contain a MULTI/EXEC transaction, or ASKING followed by a command. Error replies are returned as values.
    /// </summary>
    /// <param name="commands">The commands to send. There must be at least one, and subscription commands aren't allowed.</param>
    /// <param name="cancellationToken">A token to cancel the wait. Commands that were already sent may still run.</param>
    /// <returns>One reply for each command, in the same order.</returns>
    /// <exception cref="RedisConnectionException">The connection is down or was lost, or the batch timed out.</exception>
    internal async ValueTask<IReadOnlyList<RespValue>> SendBatchAsync(
        IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(commands);
        ArgumentOutOfRangeException.ThrowIfZero(commands.Count, nameof(commands));
        if (commands.Any(command => PushMessages.GetSubscriptionKind(command) is not null))
        {
            throw new ArgumentException("A batch cannot contain a subscription command. Send it separately.", nameof(commands));
        }

        var reply = NewReply(commands.Count, isBatch: true, throwsErrors: false);
        var replies = await SendAsync(reply, [.. commands], cancellationToken).ConfigureAwait(false);
        return replies.AsArray();
    }

    /// <summary>Drops the current TCP connection and reconnects. Pending commands fail.</summary>
    /// <param name="reason">The reason to log and to include in the exceptions of pending commands.</param>
    internal void Drop(string reason)
    {
        _linkManager.Link?.Break(reason);
        Writes?.Connection.Drop(reason);
    }

    /// <summary>Closes the connection permanently. Pending commands fail immediately.</summary>
    public ValueTask DisposeAsync() => CloseAsync(LinkManager.ClosedByOwner);

    /// <summary>Executes an internal command without creating a trace span or recording duration metrics.</summary>
    /// <inheritdoc cref="ExecuteAsync"/>
    internal ValueTask<RespValue> ExecuteUnobservedAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        SendUnobservedAsync(NewReply(1, isBatch: false, throwsErrors: true), [command], cancellationToken);

    /// <summary>Closes the connection permanently and fails pending commands with the specified reason.</summary>
    internal async ValueTask CloseAsync(string reason)
    {
        var closingWrites = Writes?.Connection.CloseAsync(reason) ?? ValueTask.CompletedTask;
        await _linkManager.CloseAsync(reason).ConfigureAwait(false);
        await closingWrites.ConfigureAwait(false);
        RedisTelemetry.Unregister(_telemetry);
    }

    /// <summary>Creates the exception for a command that wasn't sent because the connection is down.</summary>
    internal RedisConnectionException NotConnected() =>
        new($"{Endpoint}: {DescribeDisconnect()}", Endpoint, mayHaveBeenApplied: false, _linkManager.Failure);

    private ValueTask<RespValue> SendAsync(RedisCommand command, bool throwsErrors, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(command);
        var subscription = PushMessages.GetSubscriptionKind(command);
        if (subscription is not null && command.ArgumentCount == 0)
        {
            throw new ArgumentException(
                $"{command.Name} requires at least one channel, because the number of replies is otherwise unknown.", nameof(command));
        }

        var reply = NewReply(subscription is null ? 1 : command.ArgumentCount, isBatch: false, throwsErrors, subscription);
        return SendAsync(reply, new ReadOnlySpan<RedisCommand>(in command), cancellationToken);
    }

    private ValueTask<RespValue> SendAsync(PendingReply reply, ReadOnlySpan<RedisCommand> commands, CancellationToken cancellationToken) =>
        RedisTelemetry.IsObserved
            ? SendObservedAsync(reply, commands.ToArray(), cancellationToken)
            : SendUnobservedAsync(reply, commands, cancellationToken);

    private ValueTask<RespValue> SendUnobservedAsync(
        PendingReply reply, ReadOnlySpan<RedisCommand> commands, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<RespValue>(cancellationToken);
        }

        reply.RegisterCancellation(cancellationToken);
        return _linkManager.Link?.TrySend(reply, commands) == NodeLink.SendOutcome.Sent
            ? reply.Task
            : SendWhenPossibleAsync(reply, commands.ToArray(), cancellationToken);
    }

    private async ValueTask<RespValue> SendObservedAsync(PendingReply reply, RedisCommand[] commands, CancellationToken cancellationToken)
    {
        var operation = OperationNames.GetName(commands, out var batchSize);
        using var activity = _telemetry.StartActivity(operation, batchSize);
        reply.Span = activity is { Recorded: true } && reply.Subscription is null ? activity : null;
        string? statusCode = null;
        string? errorType = null;
        try
        {
            var value = await SendUnobservedAsync(reply, commands, cancellationToken).ConfigureAwait(false);
            errorType = statusCode = OperationNames.FirstErrorCode(value);
            return value;
        }
        catch (Exception exception)
        {
            statusCode = (exception as RedisServerException)?.Code;
            errorType = statusCode ?? exception.GetType().FullName;
            throw;
        }
        finally
        {
            var duration = _options.TimeProvider.GetElapsedTime(reply.StartedAt);
            _telemetry.End(activity, operation, duration, statusCode, errorType);
        }
    }

    private async ValueTask<RespValue> SendWhenPossibleAsync(
        PendingReply reply, RedisCommand[] commands, CancellationToken cancellationToken)
    {
        try
        {
            await SendAsSoonAsPossibleAsync(reply, commands, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            reply.UnregisterCancellation();
            throw;
        }

        return await reply.Task.ConfigureAwait(false);
    }

    private async Task SendAsSoonAsPossibleAsync(PendingReply reply, RedisCommand[] commands, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(_options.TimeProvider, _options.CommandTimeout);
        Deadline? grace = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var change = _linkManager.NextChange;
            var link = _linkManager.Link;
            switch (link?.TrySend(reply, commands) ?? NodeLink.SendOutcome.Broken)
            {
                case NodeLink.SendOutcome.Sent:
                    return;
                case NodeLink.SendOutcome.Full when deadline.HasPassed:
                    throw new RedisConnectionException(
                        $"{Endpoint}: {link!.PendingCount} commands are pending and none received a reply within "
                        + $"{_options.CommandTimeout.TotalMilliseconds:F0} ms (CommandTimeout)",
                        Endpoint,
                        mayHaveBeenApplied: false);
                case NodeLink.SendOutcome.Full:
                    await WaitAsync(link!.WaitForSpaceAsync(), deadline, cancellationToken).ConfigureAwait(false);
                    break;
                default:
                    grace ??= new Deadline(_options.TimeProvider, ReconnectGrace);
                    if (grace.Value.HasPassed || _linkManager.IsClosed || _linkManager.Failure is not null)
                    {
                        throw NotConnected();
                    }

                    await WaitAsync(change, grace.Value, cancellationToken).ConfigureAwait(false);
                    break;
            }
        }
    }

    private PendingReply NewReply(int expected, bool isBatch, bool throwsErrors, string? subscription = null) =>
        new(Endpoint, _options.TimeProvider.GetTimestamp(), expected, isBatch, throwsErrors, subscription);

    /// <summary>Waits until the task completes or the deadline passes. Cancellation throws an exception, but a timeout doesn't.</summary>
    private async Task WaitAsync(Task task, Deadline deadline, CancellationToken cancellationToken)
    {
        try
        {
            await task.WaitAsync(deadline.Remaining, _options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // Ignore the timeout. The caller checks the deadline itself.
        }
    }

    private string DescribeDisconnect() => _linkManager switch
    {
        { IsClosed: true } => LinkManager.ClosedByOwner,
        { Failure: { } failure } => ConnectFailureMessage.Format(failure, _options),
        { LastBreakReason: { } reason } => $"{reason}, and the client has not reconnected yet",
        _ => "not connected yet",
    };
}
