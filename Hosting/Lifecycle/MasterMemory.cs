using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>
/// Remembers which node is the master and which nodes have its data, so that a node that starts copies the right one: within
/// this run, and over runs where the data is kept. In Cluster and Raft the nodes remember by themselves.
/// </summary>
internal sealed class MasterMemory(RedisTopologyResource topology, TopologyPlan plan, ILogger logger, TimeProvider time)
{
    private readonly long _start = time.GetTimestamp();
    private volatile MasterKnowledge _known = new() { InSync = [.. plan.Kept?.InSync ?? []], Current = [.. plan.Kept?.Current ?? []] };
    private int? _containerFormat = plan.Kept?.ContainerFormat;
    private bool _isTold;

    /// <summary>The primary that persistent nodes had when this run started. It can be newer than the one in the saved state.</summary>
    public string? MasterAtStart { get; set; }

    /// <summary>
    /// The name of the last master known: as it was seen, else as the data of a former run names it, else the first node. Null where the
    /// nodes remember by themselves.
    /// </summary>
    public string? Master
    {
        get
        {
            if (topology.RemembersItsRoles)
            {
                return null;
            }

            var known = _known.Master ?? MasterAtStart ?? plan.Kept?.Master;
            return topology.DataNodes.Any(node => node.Name == known) ? known : topology.DataNodes[0].Name;
        }
    }

    /// <summary>
    /// The node that a starting node replicates at once, which drops the starting node's data. Null in three cases. The nodes remember
    /// their roles themselves. Or kept data is not formed yet, since the last master may have lost its own. Or the node was a second master
    /// without sentinels: the formation judges its writes, and refuses to drop them. Sentinels demote any second master, so with them it
    /// starts as a replica.
    /// </summary>
    public string? MasterToCopy(string node) =>
        (plan.Directory.IsKept && _known.Master is null) || (!topology.DemotesSecondMaster && _known.OnTheirOwn.Contains(node))
            ? null
            : Master;

    /// <summary>Records an observation. Calls come one at a time, the newest last; other threads may read meanwhile.</summary>
    public void Learn(TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        // The nodes run by now: an image that never started has written nothing.
        if (plan.Decision.IsContainer)
        {
            _containerFormat = plan.Server?.Format;
        }

        if (!topology.RemembersItsRoles)
        {
            _known = _known.After(description, names, time.GetElapsedTime(_start));
        }
    }

    /// <summary>Saves the state for the next run, where the data is kept. A failure is logged, and the next call tries again.</summary>
    public void Keep()
    {
        if (!plan.Directory.IsKept)
        {
            return;
        }

        try
        {
            plan.Directory.WriteState(new KeptState(
                topology.Name,
                topology.Mode,
                plan.Decision.IsContainer ? RedisRuntime.Container : RedisRuntime.Process,
                topology.Nodes.ToDictionary(node => node.Name, node => plan.PortsOf(node.Name), StringComparer.Ordinal),
                Master,
                Sorted(_known.InSync))
            {
                Current = Sorted(_known.Current),
                Members = plan.Membership.Members,
                Departures = plan.Membership.Departures,
                ContainerFormat = _containerFormat,
                RelayPort = topology.Settings.RelayPort is null ? plan.RelayPort : null,
            });
            _isTold = false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!_isTold)
            {
                HostingLog.NotKept(logger, topology.Name, plan.Directory.Path, failure.Message);
            }

            _isTold = true;
        }
    }

    /// <summary>Sorted, so that the file changes only with its content.</summary>
    private static IReadOnlyList<string> Sorted(IEnumerable<string> names) => [.. names.Order(StringComparer.Ordinal)];
}
