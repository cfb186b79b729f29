namespace RedisLib.Modes.Sentinel;

/// <summary>Contains the sentinels that monitor a master, as discovered from the sentinels' reports.</summary>
/// <param name="All">The announced addresses of all sentinels that monitor the master.</param>
/// <param name="Reachable">The sentinels that this client or another sentinel has recently been able to reach.</param>
internal sealed record KnownSentinels(IReadOnlySet<RedisEndpoint> All, IReadOnlySet<RedisEndpoint> Reachable)
{
    /// <summary>The maximum number of sentinels to connect to, which is more than any realistic deployment has.</summary>
    private const int MaxSentinels = 32;

    /// <summary>
    /// Merges the sentinel lists from all reports that agree with the accepted report on the master. A single list can be incomplete if
    /// that sentinel was recently reset.
    /// </summary>
    public static KnownSentinels Create(SentinelReport accepted, IReadOnlyList<SentinelReport> reports)
    {
        var agreeing = reports.Where(report => report.CurrentMaster == accepted.CurrentMaster).ToList();
        var listed = agreeing.SelectMany(report => report.Sentinels).ToList();

        // A sentinel doesn't list itself. Add its endpoint only if no other sentinel is available to report its announced address.
        IEnumerable<RedisEndpoint> itself = agreeing.Count == 1 ? [accepted.Endpoint] : [];
        return new KnownSentinels(
            itself.Concat(listed.Select(sentinel => sentinel.Endpoint)).Distinct().Take(MaxSentinels).ToHashSet(),
            itself.Concat(listed.Where(sentinel => !sentinel.IsDown).Select(sentinel => sentinel.Endpoint))
                .Distinct()
                .Take(MaxSentinels)
                .ToHashSet());
    }

    /// <summary>
    /// Returns whether a majority of the sentinels responded at their announced addresses, in which case the configured addresses aren't
    /// needed.
    /// </summary>
    public bool HasMajority(IReadOnlyList<SentinelReport> reports) =>
        reports.Count(report => report.IsUp && All.Contains(report.Endpoint)) > All.Count / 2;
}
