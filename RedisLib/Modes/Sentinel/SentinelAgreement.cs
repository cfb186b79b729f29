namespace RedisLib.Modes.Sentinel;

/// <summary>Decides which sentinel's report to trust when sentinels disagree.</summary>
internal static class SentinelAgreement
{
    /// <summary>Returns the report with the highest configuration epoch, or null if no report can be trusted.</summary>
    /// <param name="reports">The reports from the sentinels.</param>
    /// <param name="master">The currently accepted master, or null.</param>
    /// <param name="highestEpoch">The highest configuration epoch seen so far.</param>
    /// <param name="isSwitchRecent">Whether the last failover was so recent that some sentinels may not know about it.</param>
    /// <remarks>
    /// A report with an older epoch usually comes from a sentinel that missed a failover, and trusting it would send writes to the old
    /// master. Just after a failover this can apply to most sentinels, because the new configuration takes up to two seconds to propagate.
    /// Later, an older epoch is accepted if a majority agrees, because epochs are reset when a master is registered again. The same rule
    /// applies to a different master with the same epoch.
    /// </remarks>
    public static SentinelReport? Choose(
        IReadOnlyList<SentinelReport> reports, RedisEndpoint? master, long highestEpoch, bool isSwitchRecent)
    {
        var newest = SentinelHealthEvaluator.FindNewest(reports, preferred: master);
        if (newest is null || !Contradicts(newest, master, highestEpoch))
        {
            return newest;
        }

        var agreeing = reports.Count(report => report.CurrentMaster == newest.CurrentMaster);
        return isSwitchRecent || agreeing <= CountSentinels(reports) / 2 ? null : newest;
    }

    /// <summary>Returns the replica that is being promoted, or null if there isn't exactly one.</summary>
    /// <remarks>
    /// The replica can become the master well before any sentinel returns its address. Multiple candidates indicate consecutive failovers,
    /// so the client waits for the sentinels to name the master.
    /// </remarks>
    /// <param name="reports">The reports from the sentinels.</param>
    /// <param name="highestEpoch">The highest configuration epoch seen so far. Reports with a lower epoch are ignored.</param>
    public static RedisEndpoint? FindCandidate(IReadOnlyList<SentinelReport> reports, long highestEpoch)
    {
        var candidates = reports
            .Where(report => report.Promoting is not null && report.Master!.ConfigEpoch >= highestEpoch)
            .Select(report => report.Promoting)
            .Distinct()
            .ToList();
        return candidates is [var only] ? only : null;
    }

    /// <summary>Returns whether the sentinels could still demote a promoted replica, which would discard its writes.</summary>
    /// <remarks>
    /// Sentinels that can reach the old master demote a replica that isn't announced in time. The announcement is safe once a second
    /// sentinel has it, because the leading sentinel can crash before it tells the others.
    /// </remarks>
    /// <param name="reports">The reports from the sentinels.</param>
    /// <param name="promoted">The promoted replica.</param>
    /// <param name="highestEpoch">The highest configuration epoch seen so far. Reports with a lower epoch aren't announcements.</param>
    public static bool MayBeDemoted(IReadOnlyList<SentinelReport> reports, RedisEndpoint promoted, long highestEpoch)
    {
        var hasMasterFailed = reports.Any(report => report.IsFailingOver && report.Master!.Flags.Contains("o_down"));
        var announcing = reports.Count(report => report.CurrentMaster == promoted && report.Master!.ConfigEpoch >= highestEpoch);
        var responding = reports.Count(report => report.CurrentMaster is not null);
        return !hasMasterFailed && announcing < (responding > 1 ? 2 : 1);
    }

    private static bool Contradicts(SentinelReport report, RedisEndpoint? master, long highestEpoch) =>
        report.Master!.ConfigEpoch < highestEpoch
        || (report.Master.ConfigEpoch == highestEpoch && master is not null && report.CurrentMaster != master);

    /// <summary>
    /// Estimates the total number of sentinels as the highest count that any sentinel reports (including itself) or the number that
    /// responded, whichever is greater.
    /// </summary>
    private static int CountSentinels(IReadOnlyList<SentinelReport> reports) =>
        Math.Max(reports.Max(report => report.Sentinels.Count) + 1, reports.Count(report => report.IsUp));
}
