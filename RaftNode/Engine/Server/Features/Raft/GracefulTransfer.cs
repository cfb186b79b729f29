using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft;

/// <summary>Transfers leadership after completing the requests that are in progress.</summary>
/// <remarks>
/// The leader stops serving data commands, replies to all pending batches, and only then asks the target to start an election. Requests
/// that arrive in the meantime wait and are redirected or forwarded afterward.
/// </remarks>
internal sealed class GracefulTransfer(RaftView group, RaftHostSettings settings, StoreState state)
{
    public const string TimedOut = "ERR transfer timed out";
    public const string InProgress = "ERR leader transfer is in progress";

    /// <summary>
    /// The maximum time, in milliseconds, for a leadership transfer during shutdown. This is half of the 10 seconds that Docker waits by
    /// default before killing a container.
    /// </summary>
    private const long ShutdownTimeout = 5000;

    private Action<string?>? _done;
    private ulong _target;
    private long _deadline;
    private bool _isTransferring;
    private bool _isForShutdown;

    /// <summary>Gets whether a leadership transfer is in progress. Near caches aren't granted leases during a transfer.</summary>
    public bool IsInProgress => _done is not null;

    /// <summary>
    /// Gets whether data commands must wait for the transfer. They continue to be served until the last near cache lease has expired.
    /// </summary>
    public bool HoldsCommands => IsInProgress && group.Node is not { Core.HasClientLeases: true };

    /// <summary>Starts a leadership transfer.</summary>
    /// <param name="target">The ID of the next leader, or 0 to choose the most up-to-date connected voter.</param>
    /// <param name="done">A callback that receives null once the target is the leader, or an error message if the transfer fails.</param>
    public void Begin(ulong target, Action<string?> done)
    {
        if (IsInProgress)
        {
            done(InProgress);
            return;
        }

        (_done, _target, _isTransferring) = (done, target, false);
        _deadline = state.RealNow + settings.LeaderlessMilliseconds;
    }

    /// <summary>
    /// Starts a leadership transfer before shutdown, or waits for the transfer already in progress. The transfer is abandoned if a majority
    /// becomes unreachable.
    /// </summary>
    public void BeginForShutdown(Action<string?> done)
    {
        if (IsInProgress)
        {
            _done += done;
        }
        else
        {
            Begin(target: 0, done);
        }

        _isForShutdown = true;
        _deadline = Math.Min(_deadline, state.RealNow + ShutdownTimeout);
    }

    /// <summary>Advances the leadership transfer in progress.</summary>
    /// <param name="isIdle">Whether this node is serving as leader and has no pending writes or held replies.</param>
    public void Step(bool isIdle)
    {
        var core = group.Node?.Core;
        var hasFailed = _isTransferring ? core is { Role: RaftRole.Leader, TransferTarget: 0 } : !group.IsServing;
        if (isIdle && HoldsCommands && !_isTransferring)
        {
            Transfer(group.Node!);
        }
        else if (_isTransferring && core is { Role: not RaftRole.Leader, Leader: not 0 })
        {
            Complete(core.Leader == _target ? null : "ERR different node elected leader");
        }
        else if (hasFailed || (_isForShutdown && !group.ReachesMajority) || state.RealNow >= _deadline)
        {
            Complete(TimedOut);
        }
    }

    private void Transfer(RaftHost node)
    {
        // Prefer connected voters. A dead node's log looks up to date if nothing has been written since it failed.
        var best = node.Core.Progress.Where(other => other.IsVoter).MaxBy(one => (group.IsConnected(one.Id), one.Match, one.Contact));
        _target = _target != 0 ? _target : best?.Id ?? 0;
        var error = node.Core.TransferTo(_target, node.Now);
        _isTransferring = error == TransferError.None;
        if (_isTransferring)
        {
            node.Flush(node.Now);
            return;
        }

        Complete(error switch
        {
            TransferError.NotLeader => "ERR not leader",
            TransferError.InProgress => InProgress,
            _ => "ERR invalid node id",
        });
    }

    private void Complete(string? error)
    {
        var done = _done;
        (_done, _isForShutdown) = (null, false);
        done?.Invoke(error);
    }
}
