using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Cluster;

/// <summary>Decides which node of a cluster may take the place of its master, and when it has done so.</summary>
internal static class ClusterFailover
{
    /// <summary>The cluster node to promote, and whether it has to do so without its master.</summary>
    /// <inheritdoc cref="ReplicaSelection.Choose" path="/param"/>
    /// <exception cref="RedisAdministrationException">There is none, or it must not be promoted.</exception>
    public static (RedisEndpoint Replica, bool IsForced) Choose(
        IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint? wanted, IReadOnlySet<RedisEndpoint>? neverPromoted = null) =>
        wanted is { } replica && MustBeForced(reports, replica)
            ? (replica, true)
            : (
                ReplicaSelection.Choose(
                    [.. reports.Select(report => new DataNodeReport(report.Endpoint, report.Role, report.Problem))], wanted, neverPromoted),
                false);

    /// <summary>
    /// Whether a cluster node can take over only without its master's word. That the replica's link is down does not say so: it is
    /// while the replica starts and copies too, and a master that lives has writes that the replica has not.
    /// </summary>
    public static bool MustBeForced(IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint replica) =>
        reports.FirstOrDefault(report => report.Endpoint == replica) is { Role.HasStaleCopy: true, Myself.MasterId: { } masterId }
        && !reports.Any(report => report.Problem is null && report.Myself?.Id == masterId);

    /// <summary>
    /// The reason why a failover is not complete yet, or null when it is: every node that answers has taken note, and the old master, if it
    /// lives, follows the new one.
    /// </summary>
    public static string? Problem(IReadOnlyList<ClusterNodeReport> reports, string newMasterId, string oldMasterId)
    {
        foreach (var report in reports.Where(report => report.Problem is null))
        {
            var seen = report.Nodes.FirstOrDefault(node => node.Id == newMasterId);
            if (seen is null || !seen.Flags.Contains("master") || seen.Slots.Count == 0)
            {
                return $"{report.Endpoint} has not heard of the new master yet";
            }

            if (report.Myself!.Id == oldMasterId && report.Role is not { Role: NodeRole.Replica, IsLinkUp: true })
            {
                return $"{report.Endpoint} does not follow the new master yet";
            }
        }

        return null;
    }
}
