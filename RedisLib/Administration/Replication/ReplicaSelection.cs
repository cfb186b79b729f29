namespace RedisLib.Administration.Replication;

/// <summary>Selects the replica to promote in a failover, based on the roles and offsets that the nodes report.</summary>
internal static class ReplicaSelection
{
    private const string HeirRemedy = "start the master again, or run REPLICAOF NO ONE on the node to go on from.";

    /// <summary>
    /// Selects the replica to promote in a planned failover: the requested replica or, by default, the most up-to-date one.
    /// </summary>
    /// <param name="reports">The role reports of all nodes.</param>
    /// <param name="wanted">The requested replica, or null to select one automatically.</param>
    /// <param name="neverPromoted">The replicas with a <c>replica-priority</c> of 0, which are promoted only on explicit request.</param>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static RedisEndpoint Choose(
        IReadOnlyList<DataNodeReport> reports, RedisEndpoint? wanted, IReadOnlySet<RedisEndpoint>? neverPromoted = null)
    {
        var candidates = reports
            .Where(report => report.Role is { Role: NodeRole.Replica, IsLinkUp: true })
            .OrderByDescending(report => report.Role!.Offset)
            .Select(report => report.Endpoint)
            .ToList();
        return wanted switch
        {
            null when candidates.Find(candidate => neverPromoted?.Contains(candidate) != true) is { Port: > 0 } best => best,
            null when candidates.Count > 0 => throw new RedisAdministrationException(
                $"{string.Join(" and ", candidates)} have a replica-priority of 0 and are promoted only when they are asked for: "
                + "name one, or give it another priority."),
            null => throw new RedisAdministrationException("No replica is in sync with its master, so none can take over."),
            { } endpoint when candidates.Contains(endpoint) => endpoint,
            _ => throw new RedisAdministrationException($"{wanted} is not a replica in sync with its master, so it cannot take over."),
        };
    }

    /// <summary>
    /// Selects the most up-to-date replica to replace a master that has exited. A requested replica that lags behind is rejected because it
    /// can no longer catch up.
    /// </summary>
    /// <inheritdoc cref="Choose" path="/param"/>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static RedisEndpoint ChooseHeir(
        IReadOnlyList<DataNodeReport> reports, RedisEndpoint? wanted, IReadOnlySet<RedisEndpoint>? neverPromoted = null)
    {
        var candidates = reports
            .Where(report => report.Role is { Role: NodeRole.Replica } role && (role.IsLinkUp || role.HasStaleCopy))
            .Where(report => report.Endpoint == wanted || neverPromoted?.Contains(report.Endpoint) != true)
            .ToList();
        if (candidates.Count == 0)
        {
            throw new RedisAdministrationException($"No replica certainly has the data of its master, so none can take over: {HeirRemedy}");
        }

        var best = candidates.MaxBy(report => report.Role!.Offset)!;
        if (wanted is null)
        {
            return best.Endpoint;
        }

        var role = reports.FirstOrDefault(report => report.Endpoint == wanted)?.Role;
        var problem = role is not { Role: NodeRole.Replica } ? "is not a replica that answers"
            : role.IsCopying ? "was just copying its master's data and may have little of it"
            : candidates.TrueForAll(candidate => candidate.Endpoint != wanted)
                ? "has copied nothing since its start and may have old data or none"
            : role.Offset < best.Role!.Offset ? $"lacks {best.Role.Offset - role.Offset} bytes of changes that {best.Endpoint} has"
            : null;
        return problem is null
            ? wanted.Value
            : throw new RedisAdministrationException($"{wanted} {problem}, so it cannot take over: fail over to {best.Endpoint}.");
    }
}
