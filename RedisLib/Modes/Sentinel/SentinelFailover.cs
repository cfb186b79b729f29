using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Sentinel;

/// <summary>Determines when a manual Sentinel failover can start, and when it is complete.</summary>
internal static class SentinelFailover
{
    /// <summary>Returns the reason that it isn't safe to promote a replica yet, or null if it is safe.</summary>
    /// <remarks>
    /// After an earlier failover, a sentinel may still have a replica recorded as reporting the master role. If that replica is promoted,
    /// the sentinel mistakes it for a former master and demotes it, which loses the writes it accepted. This includes a replica that the
    /// sentinel is disconnected from, because demoting a node closes the sentinel's own connection to it.
    /// A failover that is in progress has to end first, because two failovers could promote different replicas.
    /// </remarks>
    public static string? GetPromotionBlocker(IReadOnlyList<SentinelReport> sentinels) => sentinels
        .SelectMany(report => report.Replicas
            .Where(replica => !replica.HasFailed && replica.Fields.GetValueOrDefault("role-reported") == "master")
            .Select(replica => $"{report.Endpoint} has not yet detected that {replica.Endpoint} is a replica"))
        .Concat(sentinels.Where(report => report.IsFailingOver).Select(report => $"{report.Endpoint} has not finished another failover"))
        .FirstOrDefault();

    /// <summary>Returns a message if a sentinel could promote a former master that hasn't been demoted yet; otherwise, null.</summary>
    /// <remarks>Just after a failover, a sentinel lists the former master as a replica before it has queried that node's role.</remarks>
    public static string? FindUndemotedMaster(IReadOnlyList<DataNodeReport> roles, IReadOnlyList<SentinelReport> sentinels) => roles
        .Where(node => node.Role?.Role == NodeRole.Master && sentinels.SelectMany(report => report.Replicas)
            .Any(replica => replica.Endpoint == node.Endpoint && !replica.HasFailed))
        .Select(node => $"{node.Endpoint} has not been demoted since the previous failover")
        .FirstOrDefault();

    /// <summary>Returns the reason that a manual failover isn't complete yet, or null if it is.</summary>
    /// <remarks>
    /// A failover is complete when all reachable nodes and sentinels use the new master and the topology is at least as healthy as before.
    /// The old master must confirm its demotion, because an unresponsive node may still be a master.
    /// </remarks>
    public static string? GetPendingReason(
        RedisEndpoint oldMaster, TopologyHealth healthBefore, IReadOnlyList<DataNodeReport> roles, IReadOnlyList<SentinelReport> sentinels)
    {
        var newMaster = SentinelHealthEvaluator.FindNewest(sentinels)?.CurrentMaster;
        if (newMaster is null || newMaster == oldMaster)
        {
            return $"the sentinels still report {oldMaster} as the primary";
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
            return $"{wrong.Endpoint} has not switched to its new role yet";
        }

        var description = SentinelHealthEvaluator.Describe(roles, sentinels);
        return description.Health > healthBefore ? description.ProblemText : null;
    }

    /// <summary>Returns whether the sentinels have started another failover since a planned one.</summary>
    /// <remarks>The configuration epochs are compared, because the second failover can promote the old master again.</remarks>
    public static bool IsOvertaken(PromotionIntent intent, IReadOnlyList<SentinelReport> sentinels) => sentinels.Any(report =>
        report.Master is { } master && ((report.CurrentMaster != intent.NewMaster && master.ConfigEpoch > intent.Epoch)
            || (master.Endpoint == intent.NewMaster && report.IsFailingOver)));

    /// <summary>Returns the actual master if a sentinel with the highest epoch reports a replica as the master; otherwise, null.</summary>
    /// <remarks>
    /// This happens if the sentinels weren't told about a planned failover. It also happens if a second failover promotes the old master
    /// before the leader of the first has finished. That sentinel then keeps its own result, with the epoch of the second failover.
    /// </remarks>
    public static RedisEndpoint? FindUnannouncedMaster(IReadOnlyList<DataNodeReport> roles, IReadOnlyList<SentinelReport> sentinels)
    {
        var epoch = sentinels.Max(report => report.Master?.ConfigEpoch);
        var named = sentinels.Where(report => report.Master?.ConfigEpoch == epoch).Select(report => report.CurrentMaster).ToList();
        return !sentinels.Any(report => report.IsFailingOver)
            && roles.Where(report => report.Role?.Role == NodeRole.Master).ToList() is [var master]
            && roles.Any(report => named.Contains(report.Endpoint) && report.IsInSync && report.Role!.Master == master.Endpoint)
            ? master.Endpoint
            : null;
    }
}
