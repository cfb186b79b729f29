namespace RedisLib.Administration.Replication;

/// <summary>Selects the replica to promote in a failover, based on the roles and offsets that the nodes report.</summary>
internal static class ReplicaSelection
{
    private const string RecoveryHint = "Restart the primary, or run REPLICAOF NO ONE on the node that should become the primary.";

    /// <summary>
    /// Selects the replica to promote in a planned failover: the requested replica or, by default, the most up-to-date one.
    /// </summary>
    /// <param name="reports">The role reports of all nodes.</param>
    /// <param name="requested">The requested replica, or null to select one automatically.</param>
    /// <param name="neverPromoted">The replicas with a <c>replica-priority</c> of 0, which are promoted only on explicit request.</param>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static RedisEndpoint Choose(
        IReadOnlyList<DataNodeReport> reports, RedisEndpoint? requested, IReadOnlySet<RedisEndpoint>? neverPromoted = null)
    {
        var candidates = reports
            .Where(report => report.Role is { Role: NodeRole.Replica, IsLinkUp: true })
            .OrderByDescending(report => report.Role!.Offset)
            .Select(report => report.Endpoint)
            .ToList();
        return requested switch
        {
            null when candidates.Find(candidate => neverPromoted?.Contains(candidate) != true) is { Port: > 0 } best => best,
            null when candidates.Count > 0 => throw new RedisAdministrationException(
                $"Every in-sync replica ({string.Join(", ", candidates)}) has a replica-priority of 0. "
                + "Specify the replica to promote, or change its priority."),
            null => throw new RedisAdministrationException("No replica is in sync with its primary, so none can be promoted."),
            { } endpoint when candidates.Contains(endpoint) => endpoint,
            _ => throw new RedisAdministrationException($"{requested} cannot be promoted because it is not an in-sync replica."),
        };
    }

    /// <summary>
    /// Selects the most up-to-date replica to replace a master that has exited. A requested replica that lags behind is rejected because it
    /// can no longer catch up.
    /// </summary>
    /// <inheritdoc cref="Choose" path="/param"/>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static RedisEndpoint ChooseAfterFailure(
        IReadOnlyList<DataNodeReport> reports, RedisEndpoint? requested, IReadOnlySet<RedisEndpoint>? neverPromoted = null)
    {
        var candidates = reports
            .Where(report => report.Role is { Role: NodeRole.Replica } role && (role.IsLinkUp || role.HasStaleCopy))
            .Where(report => report.Endpoint == requested || neverPromoted?.Contains(report.Endpoint) != true)
            .ToList();
        if (candidates.Count == 0)
        {
            throw new RedisAdministrationException(
                $"No replica is known to have the primary's data, so none can be promoted. {RecoveryHint}");
        }

        var best = candidates.MaxBy(report => report.Role!.Offset)!;
        if (requested is null)
        {
            return best.Endpoint;
        }

        var role = reports.FirstOrDefault(report => report.Endpoint == requested)?.Role;
        var error = role is not { Role: NodeRole.Replica } ? "is not a reachable replica"
            : role.IsCopying ? "was in the middle of a full resynchronization and may have incomplete data"
            : candidates.TrueForAll(candidate => candidate.Endpoint != requested)
                ? "has not synchronized since it started and may be stale or empty"
            : role.Offset < best.Role!.Offset ? $"is {best.Role.Offset - role.Offset} bytes behind {best.Endpoint}"
            : null;
        return error is null
            ? requested.Value
            : throw new RedisAdministrationException(
                $"{requested} {error}, so it cannot be promoted. Fail over to {best.Endpoint} instead.");
    }
}
