using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Recognizes a worker that has no work because a scenario deleted its backlog. Its empty polls show that it's alive.</summary>
internal static class EmptiedQueues
{
    /// <summary>Warns that the work that depends on jobs isn't judged.</summary>
    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        if (IsStarved(trial))
        {
            var stopped = trial.Baseline.Work.Keys.Where(signal => signal.IsWork && !trial.Recent.Has(signal)).ToList();
            yield return CheckResult.Warning(
                "emptied queues",
                $"{trial.Phase.Scenario} deleted its queued jobs, so only its polling was checked."
                + (stopped.Count > 0 ? $" This work stopped, and may depend on the jobs: {string.Join(", ", stopped)}." : null));
        }
    }

    /// <summary>Returns the watched work that should continue. Without jobs, that's only the polling.</summary>
    public static IEnumerable<Signal> GetExpected(Trial trial) => IsStarved(trial) ? GetPolls(trial) : trial.Baseline.Work.Keys;

    /// <summary>Determines whether a trial has deleted a backlog that no app refills.</summary>
    public static bool IsStarved(Trial trial) => trial.Phase.LosesData && GetPolls(trial).Any() && !IsRefilled(trial)
        && GetBacklog(trial.Last) is [_, ..] now && Array.TrueForAll(now, length => length == 0)
        && trial.Before.Samples is [.., var before] && GetBacklog(before).Sum() > 0;

    /// <summary>Returns the watched commands that got jobs in the baseline.</summary>
    private static IEnumerable<Signal> GetPolls(Trial trial) => trial.Baseline.Work.Keys.Where(signal =>
        signal is { IsWork: true, Command: not ("SET" or "SETNX") }
        && trial.Baseline.Work.ContainsKey(signal with { Kind = SignalKind.Result }));

    /// <summary>Determines whether an app added jobs in the baseline. Results must then resume, even after a loss of data.</summary>
    private static bool IsRefilled(Trial trial) => trial.Timeline.Apps
        .SelectMany(app => app.GetPeriod(trial.Baseline.First.Start, trial.Baseline.First.End).Signals)
        .Any(signal => signal.Command is "LPUSH" or "RPUSH" or "ZADD" or "SADD" or "XADD"
            && GetPolls(trial).Any(poll => poll.Pattern == signal.Pattern && poll.Pattern is not null));

    private static long[] GetBacklog(AppSample sample) =>
        [.. sample.Queues.Where(level => level.Measure == QueueMeasure.Backlog).Select(level => level.Value)];
}
