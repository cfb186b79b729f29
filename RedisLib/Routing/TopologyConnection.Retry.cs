using System.Runtime.CompilerServices;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisLib.Telemetry;

namespace RedisLib.Routing;

/// <summary>Implements the retry loop that is shared by all calls in every topology mode.</summary>
internal abstract partial class TopologyConnection
{
    private volatile bool _handsCallsBack;

    /// <summary>
    /// Makes current and future calls fail instead of waiting for a node, so that they can be rerouted after a migration. Commands that are
    /// already in flight still receive their replies.
    /// </summary>
    public void HandCallsBack()
    {
        _handsCallsBack = true;
        Changed.Set();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<(RespValue Reply, NodeConnection Node)> CallAsync(Call call, CancellationToken cancellationToken)
    {
        var place = call.NewPlace();
        var isAnswered = false;
        BeginOwnWrites(call);
        try
        {
            while (true)
            {
                var change = Changed.Next;
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                var node = Choose(call, out var redirection);
                var isItsTurn = place is null || _order.TryBegin(place, node);
                if (node is null || !isItsTurn)
                {
                    call.Redirection = redirection;
                    await WaitAsync(call, node is null ? change : place!.Turn!.Task, cancellationToken).ConfigureAwait(false);
                    continue;
                }

                try
                {
                    var reply = await SendInOrderAsync(call, place, node, redirection, cancellationToken).ConfigureAwait(false);
                    isAnswered = TryAccept(call, node, reply, wasRedirected: redirection is not null);
                    if (isAnswered)
                    {
                        return (reply, node);
                    }
                }
                catch (RedisConnectionException exception)
                {
                    AfterFailure(call, node, exception);
                }

                if (place is not null)
                {
                    _order.NoteFailed(place);
                    if (call is { IsPlainSet: true, IsOutcomeUnknown: true }
                        && await SettleAsync(call, place, cancellationToken).ConfigureAwait(false) is { } successor)
                    {
                        return (RespValue.Null, successor);
                    }
                }
            }
        }
        finally
        {
            EndOwnWrites(call);
            if (place is not null)
            {
                _order.Leave(place, isAnswered);
            }
        }
    }

    private ValueTask<RespValue> SendInOrderAsync(
        Call call, WriteOrder.Place? place, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken)
    {
        if (place is { IsOvertaken: true })
        {
            throw Unavailable(
                call, call.IsOutcomeUnknown, $"{call.LastFailure?.Message}; a retry would overwrite a later write to the same key");
        }

        var reply = SendAsync(call, node, redirection, cancellationToken);
        if (place is not null)
        {
            _order.NoteSent(place);
        }

        return reply;
    }

    /// <summary>Returns true if the reply is the final result of the call. Otherwise, prepares the call for another attempt.</summary>
    private bool TryAccept(Call call, NodeConnection node, RespValue reply, bool wasRedirected)
    {
        if (reply.IsError)
        {
            AfterError(call, node, reply);
            return false;
        }

        if (call.IsWrite && node.WhyReplaced is { } reason)
        {
            AfterFailure(call, node, new RedisConnectionException($"{node.Endpoint}: {reason}", node.Endpoint, mayHaveBeenApplied: true));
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

        var serving = ServingNodesOf(call.Slot);
        var turn = (uint)Random.Shared.Next();
        var node = serving.Choose(call.Access, Options.ReadFrom!.Value, turn, call.Avoided);
        return node is not null && node != serving.Master && _ownWrites?.HasWrittenAfter(node.ConfirmedRound, call.Command) == true
            ? serving.Choose(Access.ReadLatest, ReadPreference.Master, turn, call.Avoided)
            : node;
    }

    /// <summary>
    /// Sends one attempt of a call. An immediate first attempt relies on the connection's command timeout, while delayed attempts and
    /// retries are limited by the call's deadline.
    /// </summary>
    private ValueTask<RespValue> SendAsync(Call call, NodeConnection node, Redirection? redirection, CancellationToken cancellationToken) =>
        call.LastFailure is null && !call.HasWaited
            ? SendToAsync(call, node, isAsking: false, cancellationToken)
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
    private void AfterError(Call call, NodeConnection node, RespValue reply)
    {
        if (Redirect(call.Command, reply, node, call.Slot) is { } redirection)
        {
            // Follow redirections immediately. After too many in a row, wait for a topology update to break a possible redirection loop.
            call.Redirection = call.Redirections++ < Redirection.MaxInARow ? redirection : null;
            call.LastFailure = ToException(reply, node);
            RedisTelemetry.CountRedirection(Name, reply.ErrorCode);
            return;
        }

        var verdict = ReplyVerdicts.Of(call.Command.Name, reply.AsString());
        if (verdict == ReplyVerdict.Final)
        {
            // An "unknown command" error from this node doesn't prove that an earlier attempt on another node wasn't applied.
            var refusal = ToException(reply, node);
            throw call.IsOutcomeUnknown && IsUnknownCommand(refusal.ServerMessage)
                ? Unavailable(call.Command, mayHaveBeenApplied: true, refusal.ServerMessage, call.LastFailure)
                : refusal;
        }

        call.LastFailure = ToException(reply, node);
        if (reply.AsString().StartsWith(ReplyVerdicts.SessionEvicted, StringComparison.Ordinal))
        {
            throw Unavailable(call.Command, mayHaveBeenApplied: true, reply.AsString(), call.LastFailure);
        }

        if (verdict == ReplyVerdict.OutcomeUnknown)
        {
            AfterUnknownOutcome(call, reply.AsString());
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
        if (call.IsWrite || ServingNodesOf(call.Slot).MasterToConfirmMiss(node, call.Avoided) is not { } master)
        {
            return false;
        }

        call.Redirection = new Redirection(master.Endpoint, IsAsking: false);
        return true;
    }

    private void AfterFailure(Call call, NodeConnection node, RedisConnectionException exception)
    {
        TriggerRefresh();
        call.LastFailure = exception;
        if (exception.MayHaveBeenApplied)
        {
            AfterUnknownOutcome(call, exception.Message);
        }

        // The near cache uses a separate connection that can fail independently, so retry on the master before falling back to a replica.
        if (!call.IsFill)
        {
            call.Avoid(node);
        }
    }

    /// <summary>Handles an attempt with an unknown outcome. Throws if the call is a write that is unsafe to retry.</summary>
    private void AfterUnknownOutcome(Call call, string reason)
    {
        call.IsOutcomeUnknown |= call.IsWrite;
        if (call is { Access: Access.Write, IsPlainSet: false })
        {
            throw Unavailable(call, mayHaveBeenApplied: true, reason);
        }
    }

    /// <summary>Waits until the topology changes or earlier writes to the same key allow this write to proceed.</summary>
    private async Task WaitAsync(Call call, Task change, CancellationToken cancellationToken)
    {
        if (_handsCallsBack)
        {
            var refusal = Unavailable(call, call.IsOutcomeUnknown, "the servers were retired by a migration");
            refusal.IsHandedBack = true;
            throw refusal;
        }

        var remaining = call.Deadline.Remaining;
        var waited = Options.OperationTimeout - remaining;
        if (remaining == TimeSpan.Zero || (_masterAbsence.IsOutage && waited >= Options.OutageTimeout))
        {
            var reason = call.LastFailure?.Message ?? DescribeAbsence(call);
            throw Unavailable(
                call, call.IsOutcomeUnknown, $"{reason}; the call waited {waited.TotalMilliseconds:F0} ms (OperationTimeout)");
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

    /// <summary>
    /// Returns a message that explains why no node is available: either the master is disconnected or no master is known.
    /// </summary>
    private string DescribeAbsence(Call call) => ServingNodesOf(call.Slot).Master is { } master
        ? master.WhyNotConnected ?? $"{master.Endpoint}: the connection was established too late for this call"
        : DescribeAbsence();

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
            : "Try again in a second. If the error persists, check that the node is running and reachable." + Options.ImpliedTlsAdvice;
        return new($"{Name}: {command.Name} did not complete: {reason}. {advice}", RetryAfter, mayHaveBeenApplied, cause);
    }

    private RedisUnavailableException Unavailable(Call call, bool mayHaveBeenApplied, string reason) =>
        Unavailable(call.Command, mayHaveBeenApplied, reason, call.LastFailure);

    private static RedisServerException ToException(RespValue reply, NodeConnection node) =>
        new(reply.ErrorCode, reply.AsString(), node.Endpoint);
}
