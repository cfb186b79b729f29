using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Baselines;

/// <summary>Decides whether to extend a baseline, so that infrequent writes and messages can be watched.</summary>
internal static class BaselineLength
{
    /// <summary>The longest baseline, as a multiple of its configured length.</summary>
    private const int MaxRounds = 4;

    /// <summary>The longest extended baseline, in seconds.</summary>
    private const double MaxSeconds = 60;

    /// <summary>Determines whether an app has a write or a message that isn't watched yet, but seems to recur.</summary>
    /// <param name="app">The app.</param>
    /// <param name="recorded">The baseline so far.</param>
    /// <param name="round">The configured length of the baseline in seconds, which is also the length of each extension.</param>
    public static bool NeedsAnotherRound(AppTimeline app, Period recorded, double round)
    {
        var rounds = Math.Round(recorded.Duration / round);
        if (rounds >= MaxRounds || (rounds + 1) * round > MaxSeconds)
        {
            return false;
        }

        var watched = new Baseline(app, [recorded]).Work;

        // A write to a key that was missing usually fills a cache, and doesn't recur until the entry expires.
        var missed = recorded.Signals.Where(signal => signal.Kind == SignalKind.Miss).Select(signal => signal.Pattern).ToHashSet();
        return recorded.Signals
            .Where(signal => signal is { Kind: SignalKind.Write or SignalKind.Message, Pattern: not null })
            .Where(signal => !watched.ContainsKey(signal) && !watched.ContainsKey(signal with { Pattern = null }))
            .Where(signal => !missed.Contains(signal.Pattern))
            .Select(signal => recorded.GetSeries(signal))
            .Any(series => series.Sightings.Length >= rounds && series.IdleTime < round);
    }
}
