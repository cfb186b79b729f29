using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Topologies.Sentinel;

/// <summary>Defines the data nodes of a Sentinel topology. The agents of the sentinels vote.</summary>
internal sealed class MonitoredRules(Node node) : ShardRules(node)
{
    /// <summary>The interval at which a sentinel polls the replica that it has selected.</summary>
    private static readonly TimeSpan SentinelPollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The time that a handover usually takes, so that it's complete just before a sentinel's poll.</summary>
    private static readonly TimeSpan HandoverLead = TimeSpan.FromMilliseconds(120);

    /// <summary>The time for a sentinel to select a replica. It first refreshes what it knows about them.</summary>
    private static readonly TimeSpan SelectionTimeout = TimeSpan.FromSeconds(1.5);

    private readonly Node _node = node;

    public override IReadOnlyList<string> Voters => _node.Sentinels;

    public override bool FailsOver => true;

    public override bool UsesLease => true;

    public override bool ObeysManualPromotion => false;

    public override IEnumerable<string> StartSettings =>
        [.. base.StartSettings, SentinelUser.Create(_node, "+role +subscribe +script|kill")];

    protected override string AnnouncedHost => Instance.Announce(_node.Host.Address, _node.Settings).Host;

    public override string? GetPromotionBlocker(IReadOnlyList<NodeStatus> replies, bool isForced)
    {
        // After a shrink, the remaining data nodes aren't a quorum, because a removed one may have been promoted without them.
        var hasShrunk = !isForced && replies.Any(reply => reply.Copy?.ServerCount > Members.Count);
        var isQuorum = IsQuorum(name => replies.Any(reply => reply.Name == name) && !(hasShrunk && Members.Contains(name)));
        return isQuorum ? null : "waiting for a majority of the sentinels to respond";
    }

    /// <summary>Disconnects the clients, as a sentinel would, so that they look for the new primary.</summary>
    public override Task AfterDemotionAsync() => _node.RunAsync(
        RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal"), RedisCommand.Create("CLIENT", "KILL", "TYPE", "pubsub"));

    /// <summary>Lets a sentinel select the successor, so that clients and logs see the events of an ordinary failover.</summary>
    public override async Task<(string Successor, bool AwaitsSentinel)> PlanHandoverAsync(IReadOnlyList<NodeStatus> candidates)
    {
        var sentinels = await _node.Peers.AskAsync(Voters, _node.CreateRequest());
        if (sentinels.Find(one => one is { IsReady: true, IsStopping: false }) is { } leader
            && await SelectAsync(new(leader.Address.Host, leader.Address.Port)) is { } selected
            && candidates.FirstOrDefault(one => Instance.Announce(one.Address, _node.Settings) == selected.Endpoint) is { } successor)
        {
            // Clients can't write until the sentinel has seen the promotion, so the handover ends just before its next poll.
            var untilPoll = SentinelPollInterval
                - TimeSpan.FromMilliseconds(Math.Min(selected.GetNumber("info-refresh"), SentinelPollInterval.TotalMilliseconds));
            await _node.DelayAsync(untilPoll - HandoverLead + (untilPoll > HandoverLead ? TimeSpan.Zero : SentinelPollInterval));
            return (successor.Name, true);
        }

        return (candidates[0].Name, false);
    }

    /// <summary>Starts a failover on a sentinel, and returns the replica that it selects, or null.</summary>
    private async Task<Instance?> SelectAsync(RedisEndpoint sentinel)
    {
        Task<IReadOnlyList<RespValue>?> SendAsync(string name) =>
            _node.Host.SendAsync(sentinel, [RedisCommand.Create("SENTINEL", name, _node.Settings.ServiceName)], Node.ReplyTimeout);

        var deadline = _node.Now + SelectionTimeout;
        if (await SendAsync("FAILOVER") is not [{ IsError: false }])
        {
            return null;
        }

        while (_node.Now < deadline && await SendAsync("REPLICAS") is [var reply])
        {
            if (Instance.ParseAll(reply).Find(replica => replica.HasFlag("promoted")) is { } selected)
            {
                return selected;
            }

            await _node.DelayAsync(2 * Shard.UrgentInterval);
        }

        return null;
    }
}
