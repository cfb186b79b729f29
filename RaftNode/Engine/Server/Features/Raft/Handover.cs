using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// Hands the lead over without a failed request. This server stops serving data, answers the open rounds, and only then asks the other
/// member to campaign. Requests that arrive meanwhile wait, and are redirected afterwards.
/// </summary>
internal sealed class Handover(GroupView group, GroupSettings settings, StoreState state)
{
    public const string TimedOut = "ERR transfer timed out";
    public const string InProgress = "ERR leader transfer is in progress";

    /// <summary>The limit at a shutdown, in milliseconds: half of the ten seconds after which orchestrators kill a process.</summary>
    private const long LongestBeforeShutdown = 5000;

    private Action<string?>? _done;
    private ulong _target;
    private long _giveUpAt;
    private bool _isTransferring;
    private bool _isForShutdown;

    /// <summary>Whether a handover is under way. Near caches get no leases meanwhile.</summary>
    public bool IsOn => _done is not null;

    /// <summary>Whether commands on data have to wait. They are served until the last lease has ended.</summary>
    public bool HoldsCommands => IsOn && group.Node is not { Core.IsBoundByPromise: true };

    /// <summary>Begins a handover.</summary>
    /// <param name="target">The next leader; 0 chooses the connected voter with the longest log.</param>
    /// <param name="done">Gets null once the target leads, or the error.</param>
    public void Begin(ulong target, Action<string?> done)
    {
        if (IsOn)
        {
            done(InProgress);
            return;
        }

        (_done, _target, _isTransferring) = (done, target, false);
        _giveUpAt = state.RealNow + settings.LeaderlessMilliseconds;
    }

    /// <summary>Begins a handover before a shutdown, or waits for the one that is under way. It ends when the majority is gone.</summary>
    public void BeginForShutdown(Action<string?> done)
    {
        if (IsOn)
        {
            _done += done;
        }
        else
        {
            Begin(target: 0, done);
        }

        _isForShutdown = true;
        _giveUpAt = Math.Min(_giveUpAt, state.RealNow + LongestBeforeShutdown);
    }

    /// <summary>Advances a handover that is on.</summary>
    /// <param name="isQuiet">Whether this server serves and has no open round.</param>
    public void Step(bool isQuiet)
    {
        var core = group.Node?.Core;
        var hasFailed = _isTransferring ? core is { Role: RaftRole.Leader, TransferTarget: 0 } : !group.IsServing;
        if (isQuiet && HoldsCommands && !_isTransferring)
        {
            Transfer(group.Node!);
        }
        else if (_isTransferring && core is { Role: not RaftRole.Leader, Leader: not 0 })
        {
            End(core.Leader == _target ? null : "ERR different node elected leader");
        }
        else if (hasFailed || (_isForShutdown && !group.ReachesMajority) || state.RealNow >= _giveUpAt)
        {
            End(TimedOut);
        }
    }

    private void Transfer(GroupNode node)
    {
        // A dead member's log is as long as any if nothing was written since, so the connection counts first.
        var best = node.Core.Progress.Where(other => other.IsVoter).MaxBy(one => (group.IsConnected(one.Id), one.Match, one.Contact));
        _target = _target != 0 ? _target : best?.Id ?? 0;
        var refusal = node.Core.TransferTo(_target, node.Now);
        _isTransferring = refusal == TransferRefusal.None;
        if (_isTransferring)
        {
            node.Flush(node.Now);
            return;
        }

        End(refusal switch
        {
            TransferRefusal.NotLeader => "ERR not leader",
            TransferRefusal.InProgress => InProgress,
            _ => "ERR invalid node id",
        });
    }

    private void End(string? problem)
    {
        var done = _done;
        (_done, _isForShutdown) = (null, false);
        done?.Invoke(problem);
    }
}
