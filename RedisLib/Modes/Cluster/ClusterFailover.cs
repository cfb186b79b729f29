using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Cluster;

/// <summary>Selects the replica to promote in a manual cluster failover and determines when the failover is complete.</summary>
internal static class ClusterFailover
{
    /// <summary>Selects the replica to promote and determines whether the failover must be forced.</summary>
    /// <inheritdoc cref="ReplicaSelection.Choose" path="/param"/>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static (RedisEndpoint Replica, bool IsForced) Choose(
        IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint? requested, IReadOnlySet<RedisEndpoint>? neverPromoted = null) =>
        requested is { } replica && MustBeForced(reports, replica)
            ? (replica, true)
            : (
                ReplicaSelection.Choose(
                    [.. reports.Select(report => new DataNodeReport(report.Endpoint, report.Role, report.Error))],
                    requested,
                    neverPromoted),
                false);

    /// <summary>Returns whether a failover must be forced because the replica's master is unreachable.</summary>
    /// <remarks>
    /// A down replication link isn't sufficient, because the link is also down while the replica starts or synchronizes. Forcing a failover
    /// while the master is alive would lose writes.
    /// </remarks>
    public static bool MustBeForced(IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint replica) =>
        reports.FirstOrDefault(report => report.Endpoint == replica) is { Role.HasStaleCopy: true, Myself.MasterId: { } masterId }
        && !reports.Any(report => report.Error is null && report.Myself?.Id == masterId);

    /// <summary>Returns the reason that the masters would deny a replica their votes, or null if an election can start.</summary>
    /// <remarks>
    /// Roles and epochs spread by gossip, which can take seconds after a node has joined. A replica that loses an election can't start
    /// another for four node timeouts.
    /// </remarks>
    public static string? GetElectionBlocker(IReadOnlyList<ClusterNodeReport> reports, RedisEndpoint replica)
    {
        if (reports.FirstOrDefault(report => report.Endpoint == replica) is not { Myself.MasterId: { } masterId } candidate)
        {
            return null;
        }

        long? GetMasterEpoch(ClusterNodeReport report) => report.Nodes.FirstOrDefault(node => node.Id == masterId)?.ConfigEpoch;

        var wouldVote = reports.Where(report => report.SlotCount > 0).ToLookup(voter =>
            voter.Nodes.Any(node => node.Id == candidate.Myself!.Id && node.MasterId == masterId)
            && GetMasterEpoch(voter) <= GetMasterEpoch(candidate)
            && voter.CurrentEpoch <= candidate.CurrentEpoch + 1);

        // Waiting can't help unless a majority responds. It would also delay a takeover, which needs no votes.
        return candidate.IsMajority(wouldVote.Sum(voters => voters.Count())) && !candidate.IsMajority(wouldVote[true].Count())
            ? $"{wouldVote[false].First().Endpoint} and {replica} do not agree on the roles and epochs yet"
            : null;
    }

    /// <summary>
    /// Returns the reason that a failover isn't complete yet, or null if it is. A failover is complete when every reachable node recognizes
    /// the new master and the old master, if reachable, replicates from it.
    /// </summary>
    public static string? GetPendingReason(IReadOnlyList<ClusterNodeReport> reports, string newMasterId, string oldMasterId)
    {
        foreach (var report in reports.Where(report => report.Error is null))
        {
            var seen = report.Nodes.FirstOrDefault(node => node.Id == newMasterId);
            if (seen is null || !seen.Flags.Contains("master") || seen.Slots.Count == 0)
            {
                return $"{report.Endpoint} does not recognize the new primary yet";
            }

            if (report.Myself!.Id == oldMasterId && report.Role is not { Role: NodeRole.Replica, IsLinkUp: true })
            {
                return $"{report.Endpoint} is not replicating from the new primary yet";
            }
        }

        return null;
    }
}
