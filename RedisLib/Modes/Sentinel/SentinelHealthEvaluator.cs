using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Sentinel;

/// <summary>Evaluates the health of a Sentinel topology from the reports of its data nodes and sentinels.</summary>
internal static class SentinelHealthEvaluator
{
    /// <summary>
    /// Returns the report with the highest configuration epoch. Ties, which can result from manual configuration, go to the master that
    /// most sentinels name and then to the preferred master.
    /// </summary>
    public static SentinelReport? FindNewest(IEnumerable<SentinelReport> reports, RedisEndpoint? preferred = null) => reports
        .Where(report => report is { Master: not null, CurrentMaster: not null })
        .GroupBy(report => (report.Master!.ConfigEpoch, report.CurrentMaster))
        .OrderByDescending(group => group.Key.ConfigEpoch)
        .ThenByDescending(group => group.Count())
        .ThenByDescending(group => group.Key.CurrentMaster == preferred)
        .FirstOrDefault()?.First();

    /// <summary>Describes the topology.</summary>
    /// <param name="dataNodes">The reports of the data nodes.</param>
    /// <param name="sentinels">The reports of the sentinels.</param>
    /// <param name="heldMilliseconds">The down-after-milliseconds value that a planned failover sets temporarily.</param>
    public static TopologyDescription Describe(
        IReadOnlyList<DataNodeReport> dataNodes,
        IReadOnlyList<SentinelReport> sentinels,
        long heldMilliseconds = SentinelInstance.HeldMilliseconds)
    {
        var newest = FindNewest(sentinels);
        var replication = ReplicationHealth.Describe(
            RedisMode.Sentinel, dataNodes, newest?.CurrentMaster, demotion: "The sentinels will make one of them a replica");
        var watchers = sentinels.Select(report => Describe(report, newest, dataNodes.Count, sentinels.Count, heldMilliseconds)).ToList();
        var problems = replication.Problems.Concat(watchers.Where(node => node.Problem is not null).Select(node => node.Problem!)).ToList();
        if (newest is not null && replication.Masters is [var master] && master != newest.CurrentMaster)
        {
            problems.Add($"the sentinels report {newest.CurrentMaster} as the primary, but {master} is acting as the primary");
        }

        var responding = sentinels.Count(report => report.Error is null);
        if (newest is not null && responding < Math.Max(newest.Master!.IsMuted ? 0 : newest.Master.Quorum, (sentinels.Count / 2) + 1))
        {
            problems.Add($"only {responding} of {sentinels.Count} sentinels are responding, so automatic failover is not possible");
        }

        var health = replication.Health == TopologyHealth.Unhealthy || newest is null ? TopologyHealth.Unhealthy
            : problems.Count > 0 ? TopologyHealth.Degraded
            : TopologyHealth.Healthy;
        return replication with { Health = health, Problems = problems, Nodes = [.. replication.Nodes, .. watchers] };
    }

    private static NodeDescription Describe(SentinelReport report, SentinelReport? newest, int dataNodes, int sentinels, long held) => new(
        report.Endpoint,
        report.IsUp ? NodeRole.Sentinel : NodeRole.Unknown,
        report.CurrentMaster,
        [],
        GetProblem(report, newest, dataNodes, sentinels, held));

    private static string? GetProblem(SentinelReport report, SentinelReport? newest, int dataNodes, int sentinels, long held)
    {
        if (report.Error is not null || report.Master is null)
        {
            return report.Error ?? $"{report.Endpoint}: is not responding";
        }

        var upReplicas = report.Replicas.Count(replica => !replica.IsDown);
        var upSentinels = report.Sentinels.Count(sentinel => !sentinel.IsDown);
        return report.CurrentMaster != newest!.CurrentMaster
            ? $"{report.Endpoint}: reports {report.CurrentMaster} as the primary, but other sentinels report {newest.CurrentMaster}"
            : report.Master.IsDown ? $"{report.Endpoint}: reports that the primary {report.CurrentMaster} is down"
            : (report.Master.IsMuted && !report.IsFailingOver) || report.Master.IsHeld
                || report.Master.Number("down-after-milliseconds") == held
                ? $"{report.Endpoint}: automatic failover is suspended for a planned failover or stop"
            : upReplicas < dataNodes - 1 ? $"{report.Endpoint}: sees {upReplicas} of {dataNodes - 1} replicas"
            : upSentinels < sentinels - 1 ? $"{report.Endpoint}: sees {upSentinels} of {sentinels - 1} other sentinels"
            : null;
    }
}
