using RaftNode.Consensus;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Group;

/// <summary>
/// Transfers the leadership without a client noticing. This server serves no more data, commits and answers what is under way, and only then asks
/// the other member to take over. Requests that came meanwhile are redirected to it.
/// </summary>
internal sealed class LeadershipTransfer(GroupMember group, GroupSettings settings, StoreState state)
{
    public const string TimedOut = "ERR transfer timed out";

    /// <summary>Half of the ten seconds after which orchestrators kill a process that was asked to end, in milliseconds: the other half is for the rest.</summary>
    private const long LongestBeforeEnd = 5000;

    private Action<string?>? _done;
    private ulong _target;
    private long _giveUpAt;
    private bool _isUnderWay;

    /// <summary>Whether data is not to be served just now.</summary>
    public bool IsOn => _done is not null;

    /// <summary>Begins.</summary>
    /// <param name="target">To whom; 0 for the member that is furthest.</param>
    /// <param name="done">Told null when the other member leads, or the error.</param>
    public void Begin(ulong target, Action<string?> done)
    {
        if (IsOn)
        {
            done("ERR leader transfer is in progress");
            return;
        }

        _done = done;
        _target = target;
        _isUnderWay = false;

        // An election takes as long as twice the timeout, and so may what is agreed upon before.
        _giveUpAt = state.Now + (4L * settings.ElectionMilliseconds);
    }

    /// <summary>Begins since this server is to end, which does not wait for long for whoever does not answer.</summary>
    /// <param name="done">Told when the server may end.</param>
    public void BeginToEnd(Action done)
    {
        if (_done is { } first)
        {
            // The lead is being handed over already.
            _done = problem =>
            {
                first(problem);
                done();
            };
        }
        else
        {
            Begin(target: 0, _ => done());
        }

        _giveUpAt = Math.Min(_giveUpAt, state.Now + LongestBeforeEnd);
    }

    /// <summary>Goes on; at the end of each round.</summary>
    /// <param name="isQuiet">Whether nothing is under way that clients wait for.</param>
    public void Step(bool isQuiet)
    {
        if (!IsOn)
        {
            return;
        }

        if (isQuiet && !_isUnderWay)
        {
            _isUnderWay = true;
            group.Transfer(_target, End);
        }
        else if (state.Now >= _giveUpAt || (!_isUnderWay && !group.IsServing))
        {
            End(TimedOut);
        }
    }

    private void End(string? problem)
    {
        var done = _done;
        _done = null;
        done?.Invoke(problem);
    }
}
