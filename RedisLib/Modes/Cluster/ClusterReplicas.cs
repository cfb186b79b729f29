using System.Collections.Immutable;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// An immutable snapshot of the cluster replicas that can serve reads. It is built from the replicas' own reports, because the slot map
/// doesn't show whether a replica has data.
/// </summary>
/// <param name="InSync">The replicas that are in sync with their masters.</param>
/// <param name="Stale">The replicas that are disconnected from their masters but still have their data.</param>
internal sealed record ClusterReplicas(ImmutableHashSet<RedisEndpoint> InSync, ImmutableHashSet<RedisEndpoint> Stale)
{
    public static ClusterReplicas None { get; } = new([], []);

    /// <summary>
    /// Returns a copy that is updated from the specified reports. A replica that didn't respond keeps its previous state.
    /// </summary>
    public ClusterReplicas With(IReadOnlyList<DataNodeReport> reports)
    {
        var unresponsive = reports.Where(report => report.Role is null).Select(report => report.Endpoint).ToHashSet();
        return new(
            [.. InSync.Where(unresponsive.Contains), .. reports.Where(report => report.IsInSync).Select(report => report.Endpoint)],
            [.. Stale.Where(unresponsive.Contains), .. reports.Where(report => report.HasStaleCopy).Select(report => report.Endpoint)]);
    }

    /// <summary>Returns a copy without the disconnected replicas, which may have restarted without their data.</summary>
    public ClusterReplicas Without(IEnumerable<RedisEndpoint> broken) => new(InSync.Except(broken), Stale.Except(broken));
}
