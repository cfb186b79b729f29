using System.Collections.Immutable;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Tracks the copy of the data on each cluster node, and lets an automatic failover promote only those that are current.</summary>
/// <remarks>A node that restarts is closed by its configuration file. It's opened once it has synchronized and saved its data.</remarks>
/// <param name="plan">The plan of the topology.</param>
/// <param name="observer">The observer, whose connections the guard uses.</param>
/// <param name="sendEventually">Sends a command to a node that isn't responding, as soon as it does.</param>
internal sealed class PromotionGuard(TopologyPlan plan, TopologyObserver observer, Func<RedisEndpoint, RedisCommand, Task> sendEventually)
    : IDisposable
{
    /// <summary>The time that a node has to reply. It's the same as for the rest of a poll.</summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>Serializes the updates, so that the settings reach each server in the order in which they were decided.</summary>
    private readonly SemaphoreSlim _updateLock = new(1, 1);

    /// <summary>The commands that close a node that wasn't responding. The node isn't opened while its command is pending.</summary>
    private readonly Dictionary<RedisEndpoint, Task> _closing = [];
    private volatile ImmutableDictionary<RedisEndpoint, ObservedCopy> _copies = ImmutableDictionary<RedisEndpoint, ObservedCopy>.Empty;
    private long _polls;

    /// <summary>Gets a value indicating whether the topology has replicas that can be behind their primary, and no agents.</summary>
    public bool IsEnabled => plan.Resource is { FailureDetectionTime: not null, HasLocalAgents: false };

    public ObservedCopy this[RedisEndpoint node] => _copies.GetValueOrDefault(node) ?? new();

    /// <summary>Returns the replicas of a primary that responded in an observation, starting with the best copy.</summary>
    public IEnumerable<RedisEndpoint> GetReplicas(TopologyDescription observed, RedisEndpoint primary) => observed.Nodes
        .Where(node => node.Role == NodeRole.Replica && node.MasterEndpoint == primary)
        .Select(node => node.Endpoint)
        .OrderByDescending(node => (this[node].LastCurrentPoll, this[node].Offset));

    /// <summary>Returns whether a shard has no primary. After a failover, a replica can still name the old one for a moment.</summary>
    public bool LacksPrimary(TopologyDescription observed) => observed.Masters.Count < plan.Membership.Masters;

    /// <summary>Returns the primaries that didn't respond in an observation, but that a responding node still replicates.</summary>
    public IEnumerable<RedisEndpoint> GetMissingPrimaries(TopologyDescription observed) => observed.Nodes
        .Where(node => node.Role == NodeRole.Unknown && GetReplicas(observed, node.Endpoint).Any() && LacksPrimary(observed))
        .Select(node => node.Endpoint);

    /// <summary>Returns the missing primaries that no replica can replace without losing writes that reached a disk.</summary>
    public IEnumerable<RedisEndpoint> GetAwaitedPrimaries(TopologyDescription observed) =>
        GetMissingPrimaries(observed)
            .Where(primary => IsEnabled && !GetReplicas(observed, primary).Any(replica => this[replica].IsEligible));

    /// <summary>Updates the nodes from an observation, and returns the observation with the problems that the guard has found.</summary>
    public async Task<TopologyDescription> InspectAsync(TopologyDescription observed)
    {
        if (!IsEnabled)
        {
            return observed;
        }

        await UpdateAsync(observed, () => ReadAsync(observed)).ConfigureAwait(false);
        var nodes = observed.Nodes
            .Select(node => node is { Role: NodeRole.Replica, Problem: null } && !this[node.Endpoint].IsEligible
                ? node with { Problem = $"{node.Endpoint}: can't be promoted until it has synchronized and saved its data" }
                : node)
            .ToList();
        string[] added = [.. nodes.Except(observed.Nodes).Select(node => node.Problem!)];
        return observed with
        {
            Health = added.Length > 0 && observed.Health == TopologyHealth.Healthy ? TopologyHealth.Degraded : observed.Health,
            Problems = [.. GetAwaitedPrimaries(observed).Select(DescribeWait), .. observed.Problems, .. added],
            Nodes = nodes,
        };
    }

    /// <summary>Records whether a node has been told to stop.</summary>
    public Task SetStoppingAsync(RedisEndpoint node, bool isStopping) => UpdateAsync(observer.Description!, () =>
    {
        _copies = _copies.SetItem(node, this[node] with { IsStopping = isStopping, HasNoSuccessor = false });
        return Task.CompletedTask;
    });

    /// <summary>Prevents an automatic failover while a primary that has no successor is stopped.</summary>
    public Task KeepPrimaryAsync(RedisEndpoint primary) => UpdateAsync(observer.Description!, () =>
    {
        var replicas = _copies.Where(copy => copy.Value.Primary == primary);
        _copies = _copies.SetItem(primary, this[primary] with { HasNoSuccessor = true })
            .SetItems(replicas.Select(copy => KeyValuePair.Create(copy.Key, copy.Value with { MayBeBehind = true })));
        return Task.CompletedTask;
    });

    public void Dispose() => _updateLock.Dispose();

    private string DescribeWait(RedisEndpoint primary) => new TopologyWait([$"{primary}"]).Describe(plan.Name);

    private async Task UpdateAsync(TopologyDescription observed, Func<Task> update)
    {
        await _updateLock.WaitAsync().ConfigureAwait(false);
        try
        {
            await update().ConfigureAwait(false);
            await ApplyAsync(observed).ConfigureAwait(false);
        }
        finally
        {
            _updateLock.Release();
        }
    }

    private async Task ReadAsync(TopologyDescription observed)
    {
        // Read the primaries first, so that a replica's link is known to lead to the current run of its primary.
        _polls++;
        HashSet<RedisEndpoint> serving = [];
        foreach (var role in (NodeRole[])[NodeRole.Master, NodeRole.Replica])
        {
            var nodes = observed.Nodes.Where(node => node.Role == role).ToList();
            var replies = await Task.WhenAll(nodes.Select(node => observer.PollNodeAsync(node.Endpoint, ReplyTimeout, default)))
                .ConfigureAwait(false);
            foreach (var (node, reply) in nodes.Zip(replies).Where(pair => pair.Second.Response == NodeResponse.Replied))
            {
                var before = this[node.Endpoint];
                var isServing = node.MasterEndpoint is { } primary && serving.Contains(primary);
                var primaryCopy = node.MasterEndpoint is { } followed ? this[followed] : null;
                var now = before.Update(
                    reply.Info, node.MasterEndpoint, primaryCopy, isServing, _polls, isSharded: plan.Membership.Masters > 1);
                _copies = _copies.SetItem(node.Endpoint, now);
                if (now is { IsPrimary: true, HasNoSuccessor: false })
                {
                    serving.Add(node.Endpoint);
                }

                if (now.IsPrimary && before.Primary is { } replaced && before.RunId == now.RunId)
                {
                    _copies = _copies.SetItem(replaced, this[replaced] with { HasNoSuccessor = false });
                }
            }
        }
    }

    /// <summary>Changes the settings of the servers that don't match their state yet.</summary>
    private async Task ApplyAsync(TopologyDescription observed)
    {
        if (plan.Resource.PromotionSetting is not { } setting)
        {
            return;
        }

        foreach (var node in observed.Nodes.Where(node => _copies.ContainsKey(node.Endpoint)))
        {
            var (endpoint, copy) = (node.Endpoint, this[node.Endpoint]);
            if (copy.IsOpen == copy.IsEligible || _closing.GetValueOrDefault(endpoint) is { IsCompleted: false }
                || (copy is { IsEligible: true, IsLinkUp: true } && await HasOutdatedFailureAsync(node).ConfigureAwait(false)))
            {
                continue;
            }

            var command = RedisCommand.Create("CONFIG", "SET", setting.Name, copy.IsEligible ? setting.Open : setting.Closed);
            var isSent = node.Role != NodeRole.Unknown && await TrySendAsync(endpoint, command).ConfigureAwait(false);
            if (!isSent && copy is { MayBeBehind: true, IsOpen: true })
            {
                _closing[endpoint] = sendEventually(endpoint, command);
            }

            _copies = _copies.SetItem(endpoint, copy with { IsOpen = isSent ? copy.IsEligible : null });
        }
    }

    /// <summary>Returns whether a cluster replica still flags its primary as failed, and so would start an election.</summary>
    /// <remarks>Redis keeps that flag for up to two node timeouts, even if the primary has restarted.</remarks>
    private async Task<bool> HasOutdatedFailureAsync(NodeDescription replica)
    {
        if (replica.Role != NodeRole.Replica)
        {
            return false;
        }

        try
        {
            var reply = await observer.Administrator.GetConnection(replica.Endpoint).ExecuteAsync(ClusterNodesReply.Command)
                .ConfigureAwait(false);
            var nodes = ClusterNodesReply.Parse(reply.AsString(), replica.Endpoint);
            var primary = nodes.FirstOrDefault(node => node.Flags.Contains("myself"))?.MasterId;
            return nodes.Any(node => node.Id == primary && node.Flags.Contains("fail"));
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            return true;
        }
    }

    /// <summary>Sends a command, and returns whether the node replied. An error counts, because a retry would get the same one.</summary>
    private async Task<bool> TrySendAsync(RedisEndpoint node, RedisCommand command)
    {
        try
        {
            _ = await observer.Administrator.GetConnection(node).SendAsync(command).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            return false;
        }
    }
}
