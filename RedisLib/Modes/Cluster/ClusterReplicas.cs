using System.Collections.Immutable;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// The replicas of a cluster that may serve reads, as they say themselves: the map has no word on whether they have any data. Immutable.
/// </summary>
/// <param name="InSync">The replicas in sync with their masters.</param>
/// <param name="Stale">The replicas that have lost their masters and still have their copies.</param>
internal sealed record ClusterReplicas(ImmutableHashSet<RedisEndpoint> InSync, ImmutableHashSet<RedisEndpoint> Stale)
{
    public static ClusterReplicas None { get; } = new([], []);

    /// <summary>Returns the replicas after new reports. A replica that has not answered in time keeps its state.</summary>
    public ClusterReplicas With(IReadOnlyList<DataNodeReport> reports)
    {
        var silent = reports.Where(report => report.Role is null).Select(report => report.Endpoint).ToHashSet();
        return new(
            [.. InSync.Where(silent.Contains), .. reports.Where(report => report.IsInSync).Select(report => report.Endpoint)],
            [.. Stale.Where(silent.Contains), .. reports.Where(report => report.HasStaleCopy).Select(report => report.Endpoint)]);
    }

    /// <summary>
    /// Returns the replicas whose connections have not broken: a replica that comes back may have been started anew, without data.
    /// </summary>
    public ClusterReplicas Without(IEnumerable<RedisEndpoint> broken) => new(InSync.Except(broken), Stale.Except(broken));
}
