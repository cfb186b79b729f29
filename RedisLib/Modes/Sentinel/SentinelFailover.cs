using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Sentinel;

/// <summary>Decides when a failover by command may begin, when it is complete, and when its old master may take writes again.</summary>
internal static class SentinelFailover
{
    /// <summary>
    /// The reason why no replica may be promoted now, or null. A sentinel that has last heard from a replica that it is a master, as it was
    /// before an earlier failover, takes the promoted one for an old master and makes it a replica again, which drops the writes that it
    /// took meanwhile.
    /// </summary>
    public static string? PromotionProblem(IReadOnlyList<SentinelReport> sentinels) => sentinels
        .SelectMany(report => report.Replicas
            .Where(replica => !replica.IsDown && replica.Fields.GetValueOrDefault("role-reported") == "master")
            .Select(replica => $"{report.Endpoint} has not heard yet that {replica.Endpoint} is a replica"))
        .FirstOrDefault();

    /// <summary>
    /// The reason why a failover by command is not complete yet, or null when it is: every node and every sentinel that answers has taken
    /// note, and the topology is no worse off than before. The old master has to say so itself, since one that is silent may still
    /// be a master.
    /// </summary>
    public static string? Problem(
        RedisEndpoint oldMaster, TopologyHealth healthBefore, IReadOnlyList<DataNodeReport> roles, IReadOnlyList<SentinelReport> sentinels)
    {
        var newMaster = SentinelJudge.Newest(sentinels)?.CurrentMaster;
        if (newMaster is null || newMaster == oldMaster)
        {
            return $"the sentinels still name {oldMaster}";
        }

        var late = sentinels.Where(report => report.Master is not null).FirstOrDefault(report =>
            report.CurrentMaster != newMaster || report.Master!.Endpoint != newMaster || report.IsFailingOver);
        if (late is not null)
        {
            return $"{late.Endpoint} has not finished the failover to {newMaster}";
        }

        var wrong = roles.FirstOrDefault(report => report.Role is { } role
            ? report.Endpoint == newMaster
                ? role.Role != NodeRole.Master
                : role.Role != NodeRole.Replica || !role.IsLinkUp || role.Master != newMaster
            : report.Endpoint == oldMaster);
        if (wrong is not null)
        {
            return $"{wrong.Endpoint} has not taken its new role yet";
        }

        var description = SentinelJudge.Describe(roles, sentinels);
        return description.Health > healthBefore ? description.ProblemText : null;
    }

    /// <summary>
    /// Whether a master that was made to refuse writes may take them again: it is a replica now and takes none anyway, or the
    /// sentinels go on with it. While one of them promotes another node, it is a second master until it has heard of that.
    /// </summary>
    /// <param name="master">The master.</param>
    /// <param name="role">The role that the master reports; null when it does not answer.</param>
    /// <param name="sentinels">The answers of the sentinels.</param>
    /// <param name="leader">The sentinel that was to promote another node: only its report shows the progress.</param>
    /// <param name="hasLeaderEnded">
    /// Whether that one has certainly ended, before the others were asked. Its failover ended with it: where all the others go on
    /// with the master, a replica that it promoted is made a replica again.
    /// </param>
    public static bool MayTakeWritesAgain(
        RedisEndpoint master, RoleReply? role, IReadOnlyList<SentinelReport> sentinels, RedisEndpoint leader, bool hasLeaderEnded = false)
    {
        var watching = sentinels.Where(report => report.Master is not null).ToList();
        var others = sentinels.Where(report => report.Endpoint != leader).ToList();
        return role is { Role: NodeRole.Replica }
            || (role is not null
                && (watching.Exists(report => report.Endpoint == leader)
                    || (hasLeaderEnded && others.Count > 0 && others.TrueForAll(watching.Contains)))
                && watching.TrueForAll(report => report.CurrentMaster == master && !report.IsFailingOver));
    }
}
