using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Keeps a cluster node that starts as a primary from accepting writes until that role is confirmed.</summary>
/// <remarks>
/// When the AppHost starts with saved data, a node can start as a primary that has been replaced. A primary can also
/// restart during or after a failover. These nodes start with an unreachable <c>min-replicas-to-write</c> value, and the guard later
/// restores the configured value.
/// </remarks>
internal sealed class WriteGuard(TopologyPlan plan, TopologyObserver observer)
{
    private const string UnreachableReplicas = "1000";

    private readonly NodeSwitch[] _settings = GetSettings(plan);

    /// <summary>The run ID that each node had when its writes were last found to be enabled.</summary>
    private readonly ConcurrentDictionary<RedisEndpoint, string?> _openRuns = [];

    /// <summary>Gets the command that reads a node's <c>min-replicas-to-write</c> setting.</summary>
    public static RedisCommand StateQuery { get; } = RedisCommand.Create("CONFIG", "GET", MinReplicas.ReplicasSetting);

    /// <summary>Determines whether a node still has the startup setting that disables writes.</summary>
    /// <param name="reply">The node's reply to <see cref="StateQuery"/>.</param>
    public static bool IsClosed(RespValue reply) =>
        ReplyFields.ParseMap(reply).GetValueOrDefault(MinReplicas.ReplicasSetting) == UnreachableReplicas;

    /// <summary>Returns the redis.conf lines that disable writes on a node that starts as a primary. The result can be empty.</summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="isFormed">Whether the topology has been formed.</param>
    public static IEnumerable<KeyValuePair<string, string>> GetClosingLines(TopologyPlan plan, bool isFormed) =>
        isFormed || plan.SavedState is not null
            ? GetSettings(plan).Select(setting => KeyValuePair.Create(setting.Name, setting.Closed))
            : [];

    /// <summary>Enables writes on replicas and on a confirmed primary, and reports an unconfirmed primary as unhealthy.</summary>
    /// <param name="observed">An observation of the formed topology.</param>
    /// <param name="getRunId">Returns the ID of a node's current run.</param>
    public async Task<TopologyDescription> InspectAsync(TopologyDescription observed, Func<RedisEndpoint, string?> getRunId)
    {
        foreach (var node in observed.Nodes.Where(node => _settings.Length > 0 && node.Role is (NodeRole.Master or NodeRole.Replica)))
        {
            var run = getRunId(node.Endpoint);
            if (_openRuns.TryGetValue(node.Endpoint, out var open) && open == run)
            {
                continue;
            }

            if (await TryOpenAsync(node, observed).ConfigureAwait(false))
            {
                _openRuns[node.Endpoint] = run;
            }
            else if (observed.Masters.Contains(node.Endpoint))
            {
                observed = observed with
                {
                    Health = TopologyHealth.Unhealthy,
                    Problems = [.. observed.Problems, $"{node.Endpoint}: rejects writes until a majority of primaries confirm its role"],
                };
            }
        }

        return observed;
    }

    /// <summary>Determines whether a topology's nodes can start with writes disabled. They must allow <c>CONFIG SET</c>.</summary>
    /// <remarks>Persistent containers are excluded because they can start without an AppHost.</remarks>
    private static bool IsEnabled(TopologyPlan plan) =>
        plan.Resource is { FailureDetectionTime: not null, HasLocalAgents: false } && !plan.IsPersistent
        && NodeSwitch.CanStartClosed(plan.Resource.Settings);

    private static NodeSwitch[] GetSettings(TopologyPlan plan) => !IsEnabled(plan) ? [] :
    [
        .. new[]
        {
            NodeSwitch.Create(plan.Resource.Settings, MinReplicas.MaxLagSetting, closed: "10", defaultValue: "10"),
            NodeSwitch.Create(plan.Resource.Settings, MinReplicas.ReplicasSetting, UnreachableReplicas, defaultValue: "0"),
        }.OfType<NodeSwitch>(),
    ];

    private async Task<bool> TryOpenAsync(NodeDescription node, TopologyDescription observed)
    {
        try
        {
            var connection = observer.Administrator.GetConnection(node.Endpoint);
            if (!IsClosed(await connection.ExecuteAsync(StateQuery).ConfigureAwait(false)))
            {
                return true;
            }

            if (node.Role == NodeRole.Master && !await IsShardOwnerAsync(node.Endpoint, observed).ConfigureAwait(false))
            {
                return false;
            }

            foreach (var setting in _settings)
            {
                await connection.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", setting.Name, setting.Open)).ConfigureAwait(false);
            }

            return true;
        }
        catch (Exception failure) when (failure is RedisException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Returns whether a cluster primary has no slots, or the other primaries confirm that it owns them.</summary>
    /// <remarks>Redis itself accepts writes two seconds after it starts, even if it hasn't reached any other node yet.</remarks>
    private async Task<bool> IsShardOwnerAsync(RedisEndpoint primary, TopologyDescription observed)
    {
        var ownView = await ReadSlotOwnersAsync(primary).ConfigureAwait(false);
        if (ownView.Find(ShardOwnership.IsMyself) is not { } owner)
        {
            return true;
        }

        var primaries = observed.Nodes.Where(node => node.Role == NodeRole.Master);
        var views = await Task.WhenAll(primaries.Select(node => ReadSlotOwnersAsync(node.Endpoint))).ConfigureAwait(false);
        return ShardOwnership.IsConfirmed(owner, ownView.Count, views);
    }

    private async Task<List<ClusterNode>> ReadSlotOwnersAsync(RedisEndpoint node)
    {
        var reply = await observer.Administrator.GetConnection(node).ExecuteAsync(ClusterNodesReply.Command).ConfigureAwait(false);
        return [.. ClusterNodesReply.Parse(reply.AsString(), node).Where(known => known.Slots.Count > 0)];
    }
}
