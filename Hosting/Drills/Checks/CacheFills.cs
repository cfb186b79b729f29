using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Recognizes the writes that fill a cache. Their rate follows the misses, so it changes while the cache warms up.</summary>
internal static class CacheFills
{
    /// <summary>Determines whether a write has paused only because a cache that was warming up has had no miss since.</summary>
    public static bool IsWarm(Trial trial, Signal write, Series writes) => WasWarming(trial, write)
        && GetMisses(trial.After, write).Slice(writes.End - writes.IdleTime).Total == 0;

    /// <summary>Determines whether a cache that's warming up explains the number of writes in a series.</summary>
    public static bool ExplainsRate(Trial trial, Signal write, Series writes)
    {
        var hasLostData = trial.Timeline.Phases.Any(phase => phase.Start < trial.Now && phase.LosesData);
        return (WasWarming(trial, write) || (hasLostData && IsFill(trial.Baseline.First, write)))
            && AreSimilar(writes.Total, GetMisses(trial.After, write).Slice(writes.Start).Total);
    }

    /// <summary>Determines whether a write occurs about as often as the misses on the same keys.</summary>
    public static bool IsFill(Period period, Signal write) => write.IsStored && !write.IsDeletion
        && GetMisses(period, write).Total is > 0 and var misses && AreSimilar(period.GetSeries(write).Total, misses);

    private static bool WasWarming(Trial trial, Signal write) => IsFill(trial.Baseline.First, write)
        && trial.Baseline.First.GetSeries(write) is var writes
        && (2 * writes.Slice(writes.Start + (writes.Duration / 2)).Total) + writes.BatchSize < writes.Total;

    private static bool AreSimilar(long writes, long misses) => Math.Abs(writes - misses) <= 1 + (misses / 4);

    private static Series GetMisses(Period period, Signal write) => period.GetSeries(
        period.Signals.Where(signal => signal.Kind == SignalKind.Miss && signal.Pattern == write.Pattern));
}
