using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Keeps a node that starts as a primary from accepting writes until that role is confirmed.</summary>
/// <remarks>
/// With saved data, every node starts as a primary, and formation chooses one of them. A Sentinel primary that restarts may be just about
/// to be replaced. Either node's configuration file therefore requires more replicas than it can have, until the guard lifts that.
/// </remarks>
internal sealed class WriteGuard(TopologyPlan plan, TopologyObserver observer)
{
    private const string UnreachableReplicas = "1000";

    /// <summary>The run of each node that is known to accept writes.</summary>
    private readonly Dictionary<RedisEndpoint, string?> _openRuns = [];

    /// <summary>Returns the lines that close a node that starts as a primary, or none if it doesn't need them.</summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="isFormed">Whether the topology has been formed.</param>
    public static IEnumerable<KeyValuePair<string, string>> GetClosingLines(TopologyPlan plan, bool isFormed) =>
        (isFormed ? plan.Resource.ServiceName is not null : plan.SavedState is not null)
            ? GetSettings(plan).Select(setting => KeyValuePair.Create(setting.Name, setting.Closed))
            : [];

    /// <summary>Opens the nodes whose role is confirmed, and adds a problem for the others. Calls must be serialized.</summary>
    /// <param name="observed">An observation of the formed topology.</param>
    /// <param name="getRunId">Returns the ID of a node's current run.</param>
    public async Task<TopologyDescription> InspectAsync(TopologyDescription observed, Func<RedisEndpoint, string?> getRunId)
    {
        var settings = GetSettings(plan);
        foreach (var node in observed.Nodes.Where(node => settings.Length > 0 && node.Role is (NodeRole.Master or NodeRole.Replica)))
        {
            var run = getRunId(node.Endpoint);
            if (_openRuns.TryGetValue(node.Endpoint, out var open) && open == run)
            {
                continue;
            }

            if (await TryOpenAsync(node, observed, settings).ConfigureAwait(false))
            {
                _openRuns[node.Endpoint] = run;
            }
            else if (observed.Masters.Contains(node.Endpoint))
            {
                observed = observed with
                {
                    Health = TopologyHealth.Unhealthy,
                    Problems = [.. observed.Problems, $"{node.Endpoint}: rejects writes until it's confirmed as the master"],
                };
            }
        }

        return observed;
    }

    /// <summary>Returns whether the topology's nodes can have a rival, and the AppHost is certain to be able to open them again.</summary>
    /// <remarks>A persistent container can start without an AppHost. Other files and rules can deny <c>CONFIG</c>.</remarks>
    private static bool IsEnabled(TopologyPlan plan) =>
        (plan.Resource.NeedsOperator || plan.Resource.ServiceName is not null) && !plan.IsPersistent
        && !plan.Resource.Settings.Configuration.Exists(line => line.Key.ToUpperInvariant() is "ACLFILE" or "INCLUDE"
            || $"{line.Key} {line.Value} ".StartsWith("user default ", StringComparison.OrdinalIgnoreCase));

    private static NodeSwitch[] GetSettings(TopologyPlan plan) => !IsEnabled(plan) ? [] :
    [
        .. new[]
        {
            NodeSwitch.Create(plan.Resource.Settings, MinReplicas.MaxLagSetting, closed: "10", defaultValue: "10"),
            NodeSwitch.Create(plan.Resource.Settings, MinReplicas.ReplicasSetting, UnreachableReplicas, defaultValue: "0"),
        }.OfType<NodeSwitch>(),
    ];

    private async Task<bool> TryOpenAsync(NodeDescription node, TopologyDescription observed, NodeSwitch[] settings)
    {
        try
        {
            var connection = observer.Administrator.GetConnection(node.Endpoint);
            var current = await connection.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", MinReplicas.ReplicasSetting))
                .ConfigureAwait(false);
            if (ReplyFields.ParseMap(current).GetValueOrDefault(MinReplicas.ReplicasSetting) != UnreachableReplicas)
            {
                return true;
            }

            if (node.Role == NodeRole.Master && !await IsConfirmedAsync(node.Endpoint, observed).ConfigureAwait(false))
            {
                return false;
            }

            foreach (var setting in settings)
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

    /// <summary>Returns whether a node is the only primary, and the responding sentinels aren't about to replace it.</summary>
    private async Task<bool> IsConfirmedAsync(RedisEndpoint primary, TopologyDescription observed)
    {
        if (observed.Nodes.Count(node => node.Role == NodeRole.Master) > 1)
        {
            return false;
        }

        var replies = await Task.WhenAll(observed.Nodes.Where(node => node.Role == NodeRole.Sentinel).Select(async sentinel =>
            await observer.Administrator.GetConnection(sentinel.Endpoint)
                .SendAsync(RedisCommand.Create("SENTINEL", "MASTER", plan.Resource.ServiceName!)).ConfigureAwait(false)))
            .ConfigureAwait(false);
        var views = replies.Where(reply => !reply.IsError).Select(ReplyFields.ParseMap).ToList();
        return views.TrueForAll(view => view["port"] == $"{primary.Port}" && !view["flags"].Contains("failover", StringComparison.Ordinal))
            && (views.Count == 0 || views.Count(view => view["flags"] == "master") > views.Count / 2);
    }
}
