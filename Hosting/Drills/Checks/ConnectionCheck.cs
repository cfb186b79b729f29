using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the app stops opening connections. A pool may grow during a fault, so more of them is only a warning.</summary>
internal static class ConnectionCheck
{
    /// <summary>The number of new connections per second that's always normal.</summary>
    private const double MinRate = 0.6;

    /// <summary>The factor by which the rate of new connections may exceed the baseline.</summary>
    private const double Tolerance = 3;

    /// <summary>The number of connections that a pool may add, beyond doubling, without a warning.</summary>
    private const int PoolGrowth = 8;

    private static readonly DrillCause KeepsConnecting = new(
        "keeps-connecting",
        "The app keeps opening connections after Redis is back.",
        "Reuse the connection once a reconnection has succeeded, and close each connection that you replace.");

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        var (usual, rate) = (trial.Baseline.Runs.Max(GetRate), GetRate(trial.Recent));
        var latest = GetRate(trial.Recent.GetLast(trial.Recent.Duration / 2));
        yield return new(
            CheckResult.Decide(Math.Min(rate, latest) <= MinRate + (usual * Tolerance), trial.After.Duration >= 2 * Trial.LastingTime),
            "connections",
            $"The rate of new connections is {Units.Number(rate)} per second, against {Units.Number(usual)} without a fault. "
            + $"It has {Units.Count(trial.Last.Connections.Open, "open connection")}.",
            KeepsConnecting);

        var (before, open) = (trial.Before.Samples.LastOrDefault()?.Connections.Open, trial.Last.Connections.Open);
        if (open > (2 * before) + PoolGrowth)
        {
            yield return CheckResult.Warning(
                "open connections",
                $"{trial.App.Name} had {open} open connections after {trial.Phase.Scenario}, and {before} before. "
                + "Unless a pool has grown, it leaks connections when errors occur.");
        }
    }

    private static double GetRate(Period period) =>
        period.Samples.Sum(sample => sample.Connections.Opened) / Math.Max(period.Duration, AppSample.Interval);
}
