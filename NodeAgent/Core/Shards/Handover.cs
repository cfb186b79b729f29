using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Hands the primary's role to a replica without losing writes.</summary>
/// <remarks>
/// The primary pauses writes, waits until the successor has all of them, and steps down. The successor then claims the role as in any
/// other election. There is never a second primary, so an interruption at any point leads to an ordinary election.
/// </remarks>
internal sealed class Handover(Shard shard, Primary primary, TimeSpan deadline)
{
    /// <summary>How long after a handover a sentinel that leads it is expected to announce the successor. It polls once a second.</summary>
    public static readonly TimeSpan SentinelDelay = TimeSpan.FromSeconds(1.3);

    /// <summary>The part of a node's time to stop that is reserved for <see cref="DepartAsync"/>.</summary>
    public static readonly TimeSpan DepartureTime = TimeSpan.FromSeconds(3);

    /// <summary>The time for a successor to take over. A cluster abandons a manual failover after 5 seconds.</summary>
    private static readonly TimeSpan TakeoverTimeout = TimeSpan.FromSeconds(6);

    /// <summary>The longest pause, after which the server ends it. It outlasts the handover and the server's own shutdown.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(60);

    /// <summary>The interval at which the primary looks for a replica that is about to become eligible.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The time to wait for a replica that is running but not connected. After a failover, it connects within moments.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly Node _node = shard.Node;
    private readonly TimeSpan _start = shard.Node.Now;

    private bool CanContinue => _node.IsServerRunning && _node.Now < deadline;

    /// <summary>Hands the role over, and returns the new primary, or null if there is none yet.</summary>
    /// <param name="requested">The endpoint or the name of the replica to prefer, or null.</param>
    public async Task<string?> RunAsync(string? requested)
    {
        while (CanContinue && !primary.IsOver)
        {
            var replicas = await AskReplicasAsync();
            var candidates = replicas.FindAll(one => CanSucceed(one) && one.Copy is { IsLinked: true, IsSaved: true } copy
                && copy.Source == _node.Name);
            if (candidates.Count > 0)
            {
                var named = candidates.Find(
                    one => requested == one.Name || (RedisEndpoint.TryParse(requested, out var endpoint) && one.Address.IsAt(endpoint)));
                var (successor, awaitsSentinel) = named is null ? await shard.Rules.PlanHandoverAsync(candidates) : (named.Name, false);
                if (await PauseAsync() is { } final && await WaitForAsync(successor, final) && !primary.IsOver)
                {
                    _node.Host.Log($"handing over to {successor}");
                    shard.Copy.Lead(primary.Term.Shard, final, shard.Server!);
                    shard.SetSuccessor(successor, TakeoverTimeout);
                    await primary.StepDownAsync();
                    return await AwaitSuccessorAsync(awaitsSentinel);
                }

                await ResumeAsync();
            }
            else if (!replicas.Exists(one => CanSucceed(one) && (one.Copy!.IsLinked || _node.Now - _start < ConnectTimeout)))
            {
                break;
            }

            await _node.DelayAsync(SearchInterval);
        }

        return null;
    }

    /// <summary>Stops writes for good, lets the replicas catch up, and records that any other copy must not be promoted.</summary>
    public async Task DepartAsync()
    {
        if (!primary.IsOver && await PauseAsync() is { } final)
        {
            primary.Term = primary.Term with { IsPaused = true };
            await Task.WhenAll((await AskReplicasAsync()).Select(replica => WaitForAsync(replica.Name, final)));
        }

        var (term, members) = (primary.Term, shard.Rules.Members);
        var floors = primary.Followers.Holders.Select(name => KeyValuePair.Create(name, term.LastWrite))
            .Append(new(Ballot.AnyNode, Followers.GetCommonFloor(term)))
            .Concat(primary.Followers.FindDiskErrorFloors(term));
        var notice = _node.CreateRequest(RequestKind.Notice) with { Shard = term.Shard, Ballot = Ballot.Empty.Raise(floors) };
        var observers = shard.Rules.Observers.Except(members).Except(shard.Rules.Voters);
        await Task.WhenAll(shard.AskAllAsync(notice), _node.Peers.AskAsync(observers, notice));
    }

    /// <summary>Returns whether a replica can take over. A cluster's shard that is being removed may have only surplus nodes.</summary>
    private bool CanSucceed(NodeStatus node) =>
        node is { IsStopping: false, Copy: { State: CopyState.Standby or CopyState.Loading, Priority: > 0 } copy }
        && !(copy.IsSurplus && _node.IsMember);

    /// <summary>Returns the shard's other data nodes, with the one that has the most data first.</summary>
    private async Task<List<NodeStatus>> AskReplicasAsync() =>
    [
        .. (await _node.Peers.AskAsync(shard.Rules.Members, _node.CreateRequest() with { Shard = primary.Term.Shard }))
            .Where(one => one.Copy is not null)
            .OrderBy(one => one.Copy!.IsSurplus)
            .ThenBy(one => one.Copy!.Priority)
            .ThenByDescending(one => one.Copy!.Position),
    ];

    /// <summary>Pauses writes, and returns the position after the last one, or null if that fails.</summary>
    private async Task<Position?> PauseAsync()
    {
        primary.IsHandingOver = true;
        return await shard.Gate.PauseAsync(MaxPause) && await primary.PollAsync() is { IsMaster: true } server
            ? new Position(primary.Term.Start.Epoch, server.Offset)
            : null;
    }

    private async Task ResumeAsync()
    {
        // A node that is stopping keeps writes paused, so that its replicas can catch up.
        if (!_node.IsStopping && !primary.IsOver)
        {
            primary.IsHandingOver = false;
            await shard.Gate.UnpauseAsync();
        }
    }

    /// <summary>Waits until a replica has reached a position. Returns false if it disconnects or the time runs out.</summary>
    private async Task<bool> WaitForAsync(string replica, Position position)
    {
        var request = _node.CreateRequest() with { Shard = primary.Term.Shard };
        while (await _node.Peers.AskAsync(replica, request) is { Copy: { IsLinked: true } copy } && copy.Source == _node.Name)
        {
            if (copy.Position >= position || !CanContinue)
            {
                return copy.Position >= position && shard.Server is not null;
            }

            await _node.DelayAsync(Shard.UrgentInterval / 2);
        }

        return false;
    }

    /// <summary>Prompts the successor until it has taken over. A stopping node tries another replica if the successor fails.</summary>
    private async Task<string?> AwaitSuccessorAsync(bool awaitsSentinel)
    {
        var term = primary.Term with { AwaitsSentinel = awaitsSentinel };
        var notice = _node.CreateRequest(RequestKind.Notice) with { Shard = term.Shard, Ballot = Ballot.Empty, Term = term };
        while (CanContinue && shard.Successor is { } successor)
        {
            var status = await _node.Peers.AskAsync(successor, notice);
            if (status?.Copy is { Term: { } next })
            {
                // Clients that are released earlier would ask the sentinels, and return to this node.
                if (!next.AwaitsSentinel && (status.IsReady || status.IsStopping))
                {
                    return successor;
                }
            }
            else if (status?.Copy?.State != CopyState.Candidate && (status is null || !CanSucceed(status)))
            {
                var other = _node.IsStopping
                    ? (await AskReplicasAsync()).Find(one => CanSucceed(one) && one.Copy!.Position >= shard.Copy.Position)
                    : null;
                shard.SetSuccessor(other?.Name, TakeoverTimeout);
            }

            await _node.DelayAsync(Shard.UrgentInterval);
        }

        return shard.Copy.Followed?.Primary;
    }
}
