using System.Runtime.CompilerServices;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Routing;

/// <summary>Implements the retry loop that is shared by all calls in every topology mode.</summary>
internal abstract partial class TopologyConnection
{
    /// <summary>
    /// The time before its deadline at which a rejected write is no longer retried. A retry whose reply misses the deadline would turn a
    /// definite rejection into an unknown outcome. The margin is limited to a tenth of the operation timeout.
    /// </summary>
    private static readonly TimeSpan LastRetryMargin = TimeSpan.FromMilliseconds(100);

    private volatile bool _abortsWaitingCalls;

    /// <summary>
    /// Gets the read preference to use. In a mode whose replicas never return stale data, such as Raft, <c>Master</c> is treated as
    /// <c>PreferMaster</c>.
    /// </summary>
    private ReadPreference ReadFrom =>
        Options.ReadFrom == ReadPreference.Master && !MayReplicasLag ? ReadPreference.PreferMaster : Options.ReadFrom!.Value;

    /// <summary>
    /// Makes current and future calls fail instead of waiting for a node, so that they can be rerouted after a migration. Commands that are
    /// already in flight still receive their replies.
    /// </summary>
    public void AbortWaitingCalls()
    {
        _abortsWaitingCalls = true;
        Changed.Set();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(Call call, CancellationToken cancellationToken)
    {
        var ticket = call.CreateTicket();
        var isAccepted = false;
        BeginOwnWrites(call);
        try
        {
            while (true)
            {
                var change = Changed.Next;
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                var node = Choose(call, out var redirection);
                var canSend = ticket is null || _order.TryBegin(ticket, node);
                if (node is null || !canSend)
                {
                    call.Redirection = redirection;
                    await WaitAsync(call, node is null ? change : ticket!.Turn!.Task, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                try
                {
                    var reply = await SendInOrderAsync(call, ticket, node, redirection, cancellationToken).ConfigureAwait(false);
                    isAccepted = TryAccept(call, node, reply, wasRedirected: redirection is not null);
                    if (isAccepted)
                    {
                        return (reply, node);
                    }
                }
                catch (RedisConnectionException exception)
                {
                    HandleFailure(call, node, exception);
                }

                if (ticket is not null)
                {
                    _order.MarkFailed(ticket);
                    if (call is { IsPlainSet: true, IsOutcomeUnknown: true }
                        && await ResolveOutcomeAsync(call, ticket, cancellationToken).ConfigureAwait(false) is { } successor)
                    {
                        return (RespValue.Null, successor);
                    }
                }
            }
        }
        finally
        {
            EndOwnWrites(call);
            if (ticket is not null)
            {
                _order.Leave(ticket, isAccepted);
            }
        }
    }

    private ValueTask<RespValue> SendInOrderAsync(
        Call call, WriteOrder.Ticket? ticket, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken)
    {
        if (ticket is { IsSuperseded: true })
        {
            throw Unavailable(
                call, call.IsOutcomeUnknown, $"{call.LastFailure?.Message}; a retry would overwrite a later write to the same key");
        }

        var reply = SendAsync(call, node, redirection, cancellationToken);
        if (ticket is not null)
        {
            _order.MarkSent(ticket);
        }

        return reply;
    }

    /// <summary>
    /// Returns true if the reply completes the call, or false if another attempt is needed. Throws if the call has failed and can't be
    /// retried.
    /// </summary>
    private bool TryAccept(Call call, NodeConnection node, RespValue reply, bool wasRedirected)
    {
        if (reply.IsError)
        {
            HandleError(call, node, reply);
            return false;
        }

        if (call.IsWrite && node.ReplacedReason is { } reason)
        {
            HandleFailure(call, node, new RedisConnectionException($"{node.Endpoint}: {reason}", node.Endpoint, mayHaveBeenApplied: true));
            return false;
        }

        return !reply.IsNull || wasRedirected || !TryRedirectMissToMaster(call, node);
    }

    private NodeConnection? Choose(Call call, out Redirection? redirection)
    {
        redirection = call.Redirection;
        call.Redirection = null;
        if (redirection is { } target)
        {
            return Nodes.Get(target.Target);
        }

        var serving = GetServingNodes(call.Slot);
        var random = (uint)Random.Shared.Next();
        var node = serving.Choose(call.Access, ReadFrom, random, call.Avoided);
        return node is not null && node != serving.Master && _writeTracker?.HasWrittenAfter(node.ConfirmedEpoch, call.Command) == true
            ? serving.Choose(Access.ReadLatest, ReadPreference.PreferMaster, random, call.Avoided)
            : node;
    }

    /// <summary>
    /// Sends one attempt of a call. An immediate first attempt relies on the connection's command timeout, while delayed attempts and
    /// retries are limited by the call's deadline.
    /// </summary>
    private ValueTask<RespValue> SendAsync(Call call, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken) =>
        call.LastFailure is null && !call.HasWaited
            ? SendToAsync(call, node, isAsking: false, cancellationToken)
            : SendWithDeadlineAsync(call, node, redirection, cancellationToken);

    private async ValueTask<RespValue> SendWithDeadlineAsync(
        Call call, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken)
    {
        var margin = call is { HasWaited: true, LastFailure: RedisServerException }
            ? RefreshIntervals.Min(LastRetryMargin, Options.OperationTimeout / 10)
            : TimeSpan.Zero;
        if (call.IsWrite && call.Deadline.Remaining <= margin)
        {
            throw TimedOut(call);
        }

        if (call.LastFailure is not null)
        {
            RedisTelemetry.CountRetry(Name, call.LastFailure is RedisServerException error ? error.Code : "connection");
        }

        using var timeout = new CancellationTokenSource(call.Deadline.Remaining, Options.TimeProvider);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await SendToAsync(call, node, redirection is { IsAsking: true }, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            call.LastFailure = new RedisConnectionException(
                $"{node.Endpoint}: no reply before the call's deadline (OperationTimeout)", node.Endpoint, call.IsWrite);
            throw Unavailable(call, mayHaveBeenApplied: call.IsWrite, call.LastFailure.Message);
        }
    }

    /// <summary>Handles an error reply by throwing it if it is final, or by preparing the call for another attempt.</summary>
    private void HandleError(Call call, NodeConnection node, RespValue reply)
    {
        if (Redirect(call.Command, reply, node, call.Slot) is { } redirection)
        {
            // Follow redirections immediately. After too many in a row, wait for a topology update to break a possible redirection loop.
            call.Redirection = call.Redirections++ < Redirection.MaxConsecutive ? redirection : null;
            call.LastFailure = ToException(reply, node);
            RedisTelemetry.CountRedirection(Name, reply.ErrorCode);
            return;
        }

        var verdict = ReplyVerdicts.Of(call.Command.Name, reply.AsString());
        if (verdict == ReplyVerdict.Final)
        {
            // An "unknown command" error from this node doesn't prove that an earlier attempt on another node wasn't applied.
            var error = ToException(reply, node);
            throw call.IsOutcomeUnknown && IsUnknownCommand(error.ServerMessage)
                ? Unavailable(call.Command, mayHaveBeenApplied: true, error.ServerMessage, call.LastFailure)
                : error;
        }

        call.LastFailure = ToException(reply, node);
        if (reply.AsString().StartsWith(ReplyVerdicts.SessionEvicted, StringComparison.Ordinal))
        {
            throw Unavailable(call.Command, mayHaveBeenApplied: true, reply.AsString(), call.LastFailure);
        }

        if (verdict == ReplyVerdict.OutcomeUnknown)
        {
            HandleUnknownOutcome(call, reply.AsString());
        }

        if (verdict != ReplyVerdict.TryElsewhere)
        {
            TriggerRefresh();
        }

        call.Avoid(node);
    }

    /// <summary>
    /// Redirects a read that missed on a replica to the master, if the master may have the key or know which node has it.
    /// </summary>
    /// <returns><see langword="true"/> if the call was redirected, or <see langword="false"/> if the miss is final.</returns>
    private bool TryRedirectMissToMaster(Call call, NodeConnection node)
    {
        if (call.IsWrite || GetServingNodes(call.Slot).MasterToConfirmMiss(node, call.Avoided) is not { } master)
        {
            return false;
        }

        call.Redirection = new Redirection(master.Endpoint, IsAsking: false);
        return true;
    }

    private void HandleFailure(Call call, NodeConnection node, RedisConnectionException exception)
    {
        TriggerRefresh();
        call.LastFailure = exception;
        if (exception.MayHaveBeenApplied)
        {
            HandleUnknownOutcome(call, exception.Message);
        }

        // The near cache uses a separate connection that can fail independently, so retry on the master before falling back to a replica.
        if (!call.IsFill)
        {
            call.Avoid(node);
        }
    }

    /// <summary>Handles an attempt with an unknown outcome. Throws if the call is a write that is unsafe to retry.</summary>
    private void HandleUnknownOutcome(Call call, string reason)
    {
        call.IsOutcomeUnknown |= call.IsWrite;

        // With WAIT, even an idempotent write can't be retried. If the retry changed nothing, WAIT wouldn't cover the first attempt.
        if (call is { WaitsForReplicas: true } or { Access: Access.Write, IsPlainSet: false })
        {
            throw Unavailable(call, mayHaveBeenApplied: true, reason);
        }
    }

    /// <summary>Waits until the topology changes or earlier writes to the same key allow this write to proceed.</summary>
    private async Task WaitAsync(Call call, Task change, CancellationToken cancellationToken)
    {
        if (_abortsWaitingCalls)
        {
            var error = Unavailable(call, call.IsOutcomeUnknown, "the servers were retired by a migration");
            error.IsAbortedByMigration = true;
            throw error;
        }

        var remaining = call.Deadline.Remaining;
        var waited = Options.OperationTimeout - remaining;
        if (remaining == TimeSpan.Zero || (_outageDetector.IsOutage && waited >= Options.OutageTimeout))
        {
            throw TimedOut(call);
        }

        // After a transient error, retry after a short delay. If no node was available, wait for the topology to change.
        call.HasWaited = true;
        var pause = call.Avoided.Count > 0 || call.Redirections > 0 ? RetryPause : remaining;
        call.ClearAvoided();
        call.Redirections = 0;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _ = await Task.WhenAny(change, Task.Delay(pause < remaining ? pause : remaining, Options.TimeProvider, ended.Token))
            .ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Creates the exception for a call that has no time left for another attempt.</summary>
    private RedisUnavailableException TimedOut(Call call)
    {
        var reason = call.LastFailure?.Message ?? DescribeUnavailability(call);
        var waited = Options.OperationTimeout - call.Deadline.Remaining;
        if (!call.IsWrite && ReadFrom == ReadPreference.Master && GetServingNodes(call.Slot).AnyReplica is not null)
        {
            reason += "; to accept a possibly stale value from a replica, set Redis:ReadFrom to PreferMaster";
        }

        return Unavailable(call, call.IsOutcomeUnknown, $"{reason}; the call waited {waited.TotalMilliseconds:F0} ms (OperationTimeout)");
    }

    /// <summary>
    /// Returns a message that explains why no node is available: either the master is disconnected or no master is known.
    /// </summary>
    private string DescribeUnavailability(Call call) => GetServingNodes(call.Slot).Master is { } master
        ? master.DisconnectedReason
            ?? master.Writes?.Connection.DisconnectedReason
            ?? $"{master.Endpoint}: the connection was established too late for this call"
        : DescribeNoMaster();

    /// <summary>
    /// Returns whether an error has the form <c>ERR unknown command 'FOO', ...</c>. The name can be in single quotes or backticks.
    /// </summary>
    /// <param name="error">The full text of the error.</param>
    /// <param name="command">The command name to match, or an empty string to match any command.</param>
    protected static bool IsUnknownCommand(string error, string command = "")
    {
        const string Start = "ERR unknown command ";
        return error.StartsWith(Start, StringComparison.OrdinalIgnoreCase)
            && error.AsSpan(Start.Length).TrimStart("'`").StartsWith(command, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Creates the exception for a call that no node was able to complete.</summary>
    protected RedisUnavailableException Unavailable(
        RedisCommand command, bool mayHaveBeenApplied, string reason, RedisException? cause = null)
    {
        var advice = mayHaveBeenApplied
            ? "The command may have been applied. Read the key before retrying the write."
            : "Try again in a second. If the error persists, check that the node is running and reachable." + Options.ImpliedTlsHint;
        return new($"{Name}: {command.Name} did not complete: {reason}. {advice}", RetryAfter, mayHaveBeenApplied, cause)
        {
            IsUnconfirmed = mayHaveBeenApplied && WaitsForReplicas,
        };
    }

    private RedisUnavailableException Unavailable(Call call, bool mayHaveBeenApplied, string reason) =>
        Unavailable(call.Command, mayHaveBeenApplied, reason, call.LastFailure);

    private static RedisServerException ToException(RespValue reply, NodeConnection node) =>
        new(reply.ErrorCode, reply.AsString(), node.Endpoint);
}
