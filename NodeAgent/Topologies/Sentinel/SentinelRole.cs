using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using RedisLib;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Runs a sentinel. Its agent votes on promotions, and makes the sentinel direct clients to the primary.</summary>
internal sealed class SentinelRole : Role
{
    private readonly Node _node;
    private readonly Voter _voter;
    private readonly SentinelMonitor _monitor;
    private string? _problem = "the sentinel is starting";

    public SentinelRole(Node node) => (_node, _voter, _monitor) = (node, new(node, new(node.Host.Files)), new(node));

    public override string? Problem => _problem;

    /// <summary>Gets the rule that hides the sentinels' own password from clients.</summary>
    public override string DefaultUserRules => _node.Host.Password is null ? "" : "-sentinel|config";

    public override RedisCommand[] AnnouncementCommands =>
        [RedisCommand.Create("SENTINEL", "CONFIG", "SET", "announce-ip", Instance.Announce(_node.Host.Address, _node.Settings).Host)];

    public override Task<IReadOnlyList<string>> PrepareAsync()
    {
        var address = Instance.Announce(_node.Host.Address, _node.Settings);
        var usesNames = Instance.UsesNames(_node.Settings) ? "yes" : "no";
        return Task.FromResult<IReadOnlyList<string>>(
        [
            SentinelUser.Create(_node, "+sentinel|is-master-down-by-addr"),
            $"sentinel myid {SentinelMonitor.GetId(_node.Name)}",
            $"sentinel announce-ip {address.Host}",
            $"sentinel announce-port {address.Port}",
            $"sentinel resolve-hostnames {usesNames}",
            $"sentinel announce-hostnames {usesNames}",
            $"sentinel sentinel-user {Credentials.SentinelUser}",
            $"sentinel sentinel-pass {SentinelUser.GetPassword(_node)}",
        ]);
    }

    public override async Task RunAsync()
    {
        TimeSpan? stoppingSince = null;
        while (_node.IsServerRunning && !_node.IsRemoved
            && (!_node.IsStopping || await ShouldKeepVotingAsync(_node.Now - (stoppingSince ??= _node.Now))))
        {
            var changed = _node.Changed.Next;
            var term = _voter.LiveTerms.FirstOrDefault();
            var problem = await _monitor.ReconcileAsync(term, _voter.Lease);
            var isChange = problem is null != _problem is null;
            _problem = problem;
            if (isChange)
            {
                _node.Changed.Raise();
            }

            var isBusy = _node.IsStopping || !_node.HasLoaded || (term is not null && problem is not null);
            await _node.Changed.WaitAsync(
                changed, term?.AwaitsSentinel == true ? 2 * Shard.UrgentInterval : _voter.HeartbeatInterval / (isBusy ? 5 : 1));
        }
    }

    public override async Task<NodeStatus> HandleAsync(Request request, NodeStatus status)
    {
        if (request.Shard is null)
        {
            return status;
        }

        // If only the primary's agent is silent, nothing would stop its server from accepting writes after a failover.
        var vote = await _voter.HandleAsync(request, canYield: true);
        var isServerUp = _node.Now - _monitor.LastPong < _node.Settings.DetectionTime;
        return status with
        {
            Vote = vote with
            {
                Primary = vote.Primary == PrimaryView.Silent && isServerUp ? PrimaryView.Present : vote.Primary,
                Selected = request.Term is { } term ? _monitor.GetSelected(term) : null,
                IsAnnounced = request.Term is { } sender && _monitor.Announced == Instance.Announce(sender.Address, _node.Settings),
            },
        };
    }

    public override void OnDisconnected(string node)
    {
        _voter.OnDisconnected(node);
        _node.Changed.Raise();
    }

    public override async Task<string?> ResizeAsync() =>
        await FindUnreadyAsync()
        ?? (_monitor.KnownSentinels == _node.Sentinels.Count - 1 ? null : "waiting for the sentinels to forget the removed ones");

    public override Task<string?> WithdrawAsync() => FindUnreadyAsync();

    /// <summary>Returns whether this sentinel should delay its shutdown.</summary>
    /// <remarks>If the primary is also stopping, it needs the sentinels' votes to record its final replication offset.</remarks>
    private async Task<bool> ShouldKeepVotingAsync(TimeSpan elapsed) =>
        !_voter.HasPrimaryExited
        && (elapsed <= ReplicaStop.Linger || (elapsed < ReplicaStop.MaxLinger && await IsPrimaryStoppingAsync()));

    /// <summary>Returns whether the primary is stopping. A primary that sends heartbeats but doesn't reply counts as stopping.</summary>
    private async Task<bool> IsPrimaryStoppingAsync() =>
        _voter.LiveTerms.FirstOrDefault() is { } term
        && await _node.Peers.AskAsync(term.Primary, _node.CreateRequest()) is not { IsStopping: false };

    private async Task<string?> FindUnreadyAsync()
    {
        var replies = await _node.Peers.AskAsync(_node.Sentinels, _node.CreateRequest());
        var ready = replies.Where(one => one.IsReady).Select(one => one.Name).Concat(_problem is null ? [_node.Name] : []);
        return _node.Sentinels.Except(ready).FirstOrDefault() is { } name ? $"waiting for {name} to monitor a healthy primary" : null;
    }
}
