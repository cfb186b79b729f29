namespace RedisLib.Administration.Replication;

/// <summary>Evaluates the health of a master and its replicas from the roles that the data nodes report.</summary>
internal static class ReplicationHealth
{
    /// <summary>Returns the node to treat as the master, or null if there is none.</summary>
    /// <remarks>
    /// If several nodes claim to be the master, the node with the most replicas is chosen, because a restarted former master has none. Ties
    /// go to a node that another master still lists as its replica, because it was promoted during a partition, and then to the preferred
    /// node.
    /// </remarks>
    public static DataNodeReport? FindMaster(IReadOnlyList<DataNodeReport> reports, RedisEndpoint? preferred = null) => reports
        .Where(report => report.Role?.Role == NodeRole.Master)
        .OrderByDescending(report => report.Role!.Replicas.Count(replica => !HasLeft(replica, report.Endpoint, reports)))
        .ThenByDescending(report => MayBePromoted(report.Role!)
            && reports.Any(other => other != report && other.Role?.Replicas.Contains(report.Endpoint) == true))
        .ThenByDescending(report => report.Endpoint == preferred)
        .FirstOrDefault();

    /// <summary>Describes the topology.</summary>
    /// <param name="mode">The mode of the topology.</param>
    /// <param name="reports">The reports of the data nodes.</param>
    /// <param name="preferredMaster">The node that wins a tie between several masters.</param>
    /// <param name="demotion">A sentence that says how a second master is demoted automatically, or null if it isn't.</param>
    public static TopologyDescription Describe(
        RedisMode mode, IReadOnlyList<DataNodeReport> reports, RedisEndpoint? preferredMaster = null, string? demotion = null) =>
        DescribeWithMaster(mode, reports, FindMaster(reports, preferredMaster), demotion);

    /// <summary>Describes the topology with the given node as its master, or without a master if the node is null.</summary>
    public static TopologyDescription DescribeWithMaster(
        RedisMode mode, IReadOnlyList<DataNodeReport> reports, DataNodeReport? master, string? demotion = null)
    {
        var nodes = reports.Select(report => Describe(report, master?.Endpoint, reports, demotion)).ToList();
        var problems = nodes.Where(node => node.Problem is not null).Select(node => node.Problem!).ToList();
        if (master is null)
        {
            problems.Insert(0, nodes.Exists(node => node.Role == NodeRole.Master)
                ? "the primary is unavailable"
                : "no node is a primary, so writes cannot be served");
        }

        var replicas = reports
            .Where(report => report.Role?.Role == NodeRole.Replica && !FollowsAnother(report, master?.Endpoint, reports))
            .Select(report => report.Endpoint)
            .ToList();
        if (reports.Count > 1 && replicas.Count == 0)
        {
            problems.Add("there is no replica, so the data is on only one node");
        }

        var health = master is null ? TopologyHealth.Unhealthy : problems.Count > 0 ? TopologyHealth.Degraded : TopologyHealth.Healthy;
        return new TopologyDescription(mode, health, problems, master is null ? [] : [master.Endpoint], replicas, nodes);
    }

    /// <summary>
    /// Returns whether a replica replicates from a different node that also reports the master role. A different master address alone is
    /// not enough, because the same master can be known by both a host name and an IP address.
    /// </summary>
    public static bool FollowsAnother(DataNodeReport replica, RedisEndpoint? master, IReadOnlyList<DataNodeReport> reports) =>
        master is not null
            && replica.Role!.Master != master
            && reports.Any(other => other.Endpoint != master && other.Role?.Role == NodeRole.Master
            && (other.Endpoint == replica.Role.Master || other.Role.Replicas.Contains(replica.Endpoint)));

    /// <summary>
    /// Returns whether a replica that a master lists has been promoted or replicates from another master. A partitioned master continues to
    /// list its former replicas until their connections time out.
    /// </summary>
    private static bool HasLeft(RedisEndpoint replica, RedisEndpoint master, IReadOnlyList<DataNodeReport> reports) =>
        reports.FirstOrDefault(report => report.Endpoint == replica)?.Role is { } role
            && replica != master
            && (MayBePromoted(role)
                || (role.Master != master && reports.Any(other => other.Endpoint == role.Master && other.Role?.Role == NodeRole.Master)));

    /// <summary>
    /// Returns whether a node is a master with a replication history. A promoted replica keeps its offset, but a replica that has restarted
    /// as an empty master reports 0. After a machine crash, its master can still list it.
    /// </summary>
    private static bool MayBePromoted(RoleReply role) => role is { Role: NodeRole.Master, Offset: > 0 };

    /// <summary>Returns the advice for a second master. A manual repair is advised only if no failover is in progress.</summary>
    /// <remarks>The nodes aren't queried at the same instant, so during a failover the old master can still list the new one.</remarks>
    private static string GetAdvice(DataNodeReport second, RedisEndpoint? master, IReadOnlyList<DataNodeReport> reports)
    {
        var first = reports.First(report => report.Endpoint == master);
        return second.Role!.Replicas.Contains(first.Endpoint) || first.Role!.Replicas.Contains(second.Endpoint)
            ? "A failover may be in progress"
            : "If this persists, run REPLICAOF on the node whose data should be discarded";
    }

    private static NodeDescription Describe(
        DataNodeReport report, RedisEndpoint? master, IReadOnlyList<DataNodeReport> reports, string? demotion)
    {
        var problem = report switch
        {
            { Role: null } => report.Error ?? $"{report.Endpoint}: not responding",
            { Role.Role: NodeRole.Master } when master is null =>
                $"{report.Endpoint}: was replaced by a forced failover, so its data is outdated. Start or resume the promoted node",
            { Role.Role: NodeRole.Master } when report.Endpoint != master =>
                $"{report.Endpoint}: reports that it is the primary, but so does {master}. "
                + (demotion ?? GetAdvice(report, master, reports)),
            { Role.Role: NodeRole.Replica } when FollowsAnother(report, master, reports) =>
                $"{report.Endpoint}: replicates from a second primary, {report.Role.Master}, instead of {master}",
            { Role: { Role: NodeRole.Replica, IsLinkUp: false } } =>
                $"{report.Endpoint}: its link to the primary {report.Role.Master} is down",
            { Role.Role: NodeRole.Sentinel or NodeRole.Unknown } =>
                $"{report.Endpoint}: expected a data node, but its role is {report.Role.Role}",
            _ => null,
        };
        return new NodeDescription(report.Endpoint, report.Role?.Role ?? NodeRole.Unknown, report.Role?.Master, [], problem);
    }
}
