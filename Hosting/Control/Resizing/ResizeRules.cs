using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>
/// Chooses the nodes for each resize command, and rejects changes that would lose data or a quorum. This class performs no I/O.
/// </summary>
/// <remarks>Each method throws <see cref="DistributedApplicationException"/> with the reason if the change isn't allowed.</remarks>
/// <param name="plan">The plan of the topology.</param>
/// <param name="observed">The current state of the topology.</param>
/// <param name="getEndpoint">Returns the endpoint of a node.</param>
internal sealed class ResizeRules(TopologyPlan plan, TopologyDescription observed, Func<string, RedisEndpoint> getEndpoint)
{
    private readonly string[] _members = [.. plan.DataMembers];

    private int Shards => observed.Masters.Count;

    public PendingResize AddReplica() => GetAdditionError() is { } error
        ? throw new DistributedApplicationException($"A replica can't be added to {plan.Name} because {error}.")
        : new(TakeSpares(1), [], Shards: null);

    public PendingResize AddShard() => MoveSlots(TakeSpares(1 + plan.Resource.AsyncReplicasPerMaster), [], Shards + 1);

    public PendingResize Rebalance() => MoveSlots([], [], Shards);

    /// <summary>Removes the shard that a node belongs to or, by default, the shard whose nodes have the highest numbers.</summary>
    public PendingResize RemoveShard(string? node)
    {
        if (Shards <= RedisTopologyBuilderExtensions.MinClusterMasters)
        {
            throw new DistributedApplicationException(
                $"{plan.Name} must keep {RedisTopologyBuilderExtensions.MinClusterMasters} shards. With fewer, the primaries have no "
                + "majority to replace one that fails.");
        }

        var master = node is null
            ? _members.Select(GetMaster).OfType<RedisEndpoint>().Distinct().Last()
            : GetMaster(Require(node)) ?? throw new DistributedApplicationException(
                $"The shard of {node} is unknown because the node isn't responding or has no slots. Name another node of the shard.");
        return MoveSlots([], GetShard(master), Shards - 1);
    }

    /// <summary>Removes a node or, by default, a node that is down or the last replica of the largest shard.</summary>
    public PendingResize RemoveReplica(string? node)
    {
        node = node is not null
            ? Require(node)
            : _members.Where(one => !observed.Masters.Contains(getEndpoint(one))).Reverse()
                .MaxBy(one => GetMaster(one) is { } master ? GetShard(master).Length : int.MaxValue)
                ?? throw new DistributedApplicationException($"{plan.Name} has no replica to remove.");
        return GetRemovalError(node) is { } error
            ? throw new DistributedApplicationException($"{node} can't be removed because {error}.")
            : new([], [node], Shards: null);
    }

    /// <summary>Returns the synchronized replica that should replace a master that is leaving, or null if there is none.</summary>
    public string? FindSuccessor(string master, IReadOnlyList<string> leaving) =>
        GetShard(getEndpoint(master)).Except(leaving).FirstOrDefault(node => Describe(node) is { Role: NodeRole.Replica, Problem: null });

    private PendingResize MoveSlots(string[] joining, string[] leaving, int shards) => DescribeDownNode() is { } error
        ? throw new DistributedApplicationException($"The slots of {plan.Name} can't be moved because {error}.")
        : new(joining, leaving, shards);

    private string? DescribeDownNode() => Array.Find(_members, node => Describe(node)?.Role == NodeRole.Unknown) is { } down
        ? $"{down} isn't responding. Start it{(observed.OpenSlots is [] ? ", or remove it with 'remove-replica'" : null)}"
        : null;

    private NodeDescription? Describe(string node) => observed.Nodes.FirstOrDefault(one => one.Endpoint == getEndpoint(node));

    /// <summary>Returns the master of a node's shard, or null if the node is down or doesn't follow a current master.</summary>
    private RedisEndpoint? GetMaster(string node) =>
        observed.Masters.Contains(getEndpoint(node)) ? getEndpoint(node)
        : Describe(node) is { Role: NodeRole.Replica, MasterEndpoint: { } master } && observed.Masters.Contains(master) ? master
        : null;

    private string[] GetShard(RedisEndpoint master) => Array.FindAll(_members, node => GetMaster(node) == master);

    private string Require(string node) => _members.Contains(node) ? node : throw new DistributedApplicationException(
        $"{node} isn't a data node of {plan.Name}. Its data nodes are {string.Join(", ", _members)}.");

    private string[] TakeSpares(int count) => plan.Membership.Spares is var spares && spares.Count >= count
        ? [.. spares.Take(count)]
        : throw new DistributedApplicationException(
            $"{plan.Name} {(spares.Count == 0 ? "has no spare nodes" : $"needs {count} spare nodes, but has {spares.Count}")}. "
            + "Declare some with WithSpareNodes, or remove a node first.");

    private string? GetAdditionError() =>
        plan.Shape.Masters == 1 ? null
        : plan.Resource.AsyncReplicasPerMaster == 0 ? "its shards are declared without replicas. Raise replicasPerMaster instead"
        : DescribeDownNode();

    private string? GetRemovalError(string node)
    {
        if (observed.OpenSlots.Count > 0)
        {
            return "a slot move is unfinished, and the node may have the only copy of some keys. Run 'rebalance' first";
        }

        if (Describe(node)?.Problem?.EndsWith(AgentHealth.DemoteRemedy, StringComparison.Ordinal) == true)
        {
            return "it's a second primary, and may have writes that no other node has. Run 'demote' on it first";
        }

        if (GetMaster(node) is not { } master)
        {
            return null;
        }

        if (plan.Resource.VotesOnMembership
            && Array.Find(_members, one => one != node && Describe(one) is not { Problem: null }) is { } other)
        {
            return $"{other} isn't healthy. Start, heal, or remove it first";
        }

        // One of the remaining nodes is, or becomes, the master.
        var replicas = GetShard(master).Count(other => other != node && Describe(other)!.Problem is null) - 1;
        var required = plan.Resource.Settings.MinReplicasToWrite;
        return replicas < 0 ? "it has the only complete copy of its data. Add a replica first"
            : replicas < plan.Resource.ReplicasForFailover ? "no replica would be left to replace a failed primary. Add a replica first"
            : replicas < required ? $"the primary would reject all writes with fewer than {required} replicas. Add a replica first"
            : null;
    }
}
