using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Decides whether to extend a baseline, so that infrequent writes and messages can be watched.</summary>
internal static class BaselineExtension
{
    /// <summary>The maximum length of an extended baseline, as a multiple of the configured length and in seconds.</summary>
    private static readonly (int Multiple, double Seconds) MaxLength = (4, 60);

    /// <summary>Determines whether any app has a write or a message that isn't watched yet, but seems to recur.</summary>
    /// <param name="judge">The judge of a timeline that has a baseline.</param>
    /// <param name="step">The configured length of the baseline in seconds, which is also the length of each extension.</param>
    public static bool IsNeeded(Judge judge, double step) => judge.Timeline.Apps.Any(app => IsNeeded(judge.GetBaseline(app), step));

    private static bool IsNeeded(Baseline baseline, double step)
    {
        // Don't extend the baseline for an idle app. An occasional housekeeping write could then be enough for it to pass.
        var steps = Math.Round(baseline.First.Duration / step);
        if (!baseline.WatchesRedis || steps >= MaxLength.Multiple || (steps + 1) * step > MaxLength.Seconds)
        {
            return false;
        }

        return baseline.First.Signals
            .Where(signal => signal is { Kind: SignalKind.Write or SignalKind.Message, Pattern: not null })
            .Where(signal => !baseline.Work.ContainsKey(signal) && !baseline.Work.ContainsKey(signal with { Pattern = null }))
            .Where(signal => !CacheFills.IsFill(baseline.First, signal))
            .Select(signal => baseline.First.GetSeries(signal))
            .Any(series => series.Sightings.Length >= steps && series.IdleTime < step);
    }
}
