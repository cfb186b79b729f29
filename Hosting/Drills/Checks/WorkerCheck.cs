using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>
/// Checks that as many processes and blocked connections share the work as before. Under a light load, the remaining workers hide a dead
/// one from the rate.
/// </summary>
internal static class WorkerCheck
{
    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        var isLasting = trial.After.Duration >= 2 * Trial.LastingTime;
        foreach (var (signal, normal) in trial.Baseline.Work.Where(one => one.Key.IsWork && trial.Recent.Has(one.Key)))
        {
            var expected = trial.Baseline.Runs.Min(run => run.GetSeriesByProcess(signal).Count(WorkBaseline.IsContinuous));
            var processes = trial.Recent.GetSeriesByProcess(signal).Take(expected).Count();
            yield return new(
                CheckResult.Decide(processes >= expected, isLasting),
                $"processes with {signal}",
                $"Only {processes} of {expected} processes have resumed {signal}.",
                RateCheck.Reduced);

            // A worker doesn't wait while it processes a job, so the peak of one period is compared with the median of the other.
            var (usual, most) = (normal.Runs.Min(GetMedianWaiting), normal.Runs.Max(run => run.Waiting.Max()));
            var recent = trial.Recent.GetSeries(signal);
            var (isMore, peak) = (GetMedianWaiting(recent) > most && most > 0, recent.Waiting.Max());
            yield return new(
                CheckResult.Decide(!isMore && (peak >= usual || peak == 0), isLasting),
                $"{(isMore ? "more" : "fewer")} connections in {signal}",
                $"The number of connections that wait in {signal} is {peak}, against {most} without a fault.",
                isMore ? RateCheck.Multiplied : RateCheck.Reduced);
        }
    }

    private static int GetMedianWaiting(Series series) => series.Waiting.Order().ElementAt((series.Waiting.Length - 1) / 2);
}
