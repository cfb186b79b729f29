using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that the jobs that were in progress during the fault are finished afterward.</summary>
internal static class AbandonedJobCheck
{
    private static readonly DrillCause PendingEntries = new(
        "pending-entries",
        "Stream entries that were delivered before the fault are never acknowledged.",
        "After an error, read the consumer's pending entries with XREADGROUP and the ID 0, or claim idle entries with XAUTOCLAIM.");

    private static readonly DrillCause AbandonedJobs = new(
        "abandoned-jobs",
        "Jobs that were in progress during the fault are never finished.",
        "After an error, move the jobs in the processing list back to the queue.");

    public static IEnumerable<CheckResult> Run(Trial trial) => CheckStreams(trial).Concat(CheckLists(trial));

    private static IEnumerable<CheckResult> CheckStreams(Trial trial)
    {
        var claims = trial.Timeline.Apps.SelectMany(app => app.GetPeriod(trial.Recent.Start, trial.Now).Signals)
            .Where(signal => signal.Command is "XAUTOCLAIM" or "XPENDING" or "XCLAIM");
        foreach (var ages in trial.After.GetLevels(QueueMeasure.PendingAge))
        {
            // Skip an app that also leaves entries pending without a fault.
            var runs = trial.Baseline.Runs.Select(run => (run.Duration, Ages: run.GetLevels(QueueMeasure.PendingAge)[ages.Key])).ToArray();
            if (runs.Any(run => run.Ages.LastOrDefault() > run.Duration / 2))
            {
                continue;
            }

            // An entry that is as old as the recovery was delivered before it, and may or may not be abandoned.
            var isClaiming = claims.Any();
            var limit = (2 * runs.Max(run => run.Ages.Append(0).Max())) + Trial.LastingTime;
            var count = trial.Recent.GetLevels(QueueMeasure.Pending)[ages.Key].DefaultIfEmpty().Min();
            yield return new(
                CheckResult.Decide(ages.Last() <= Math.Min(limit, trial.After.Duration - 2), ages.Last() > limit && !isClaiming),
                $"pending entries of {ages.Key}",
                $"Entries of {ages.Key} stay pending: {count}, the oldest for {ages.Last()} s."
                + (isClaiming ? $" If the app claims them later, increase {nameof(DrillOptions.RecoveryTimeout)}." : null))
            {
                Cause = PendingEntries,
                Needs = Confirmation.Control,
                Role = FailureRole.Separate,
            };
        }
    }

    // A restart can also leave jobs behind, so the list is compared with its length just before the fault too. An app that scans
    // the list may return the jobs after a timeout of its own.
    private static IEnumerable<CheckResult> CheckLists(Trial trial) =>
        from levels in trial.Recent.GetLevels(QueueMeasure.InProgress)
        where !trial.Phase.RestartsApps
        let runs = trial.Baseline.Runs.Select(run => run.GetLevels(QueueMeasure.InProgress)[levels.Key]).ToArray()
        let before = trial.Before.GetLevels(QueueMeasure.InProgress)[levels.Key]
        where before.Any() && runs.All(run => run.Any() && run.Skip(run.Count() * 2 / 3).Min() <= run.Take(1 + (run.Count() / 3)).Max())
        let isScanned = trial.App.Signals.Exists(signal => signal.Command == "LRANGE" && signal.Pattern == levels.Key)
        let isLasting = !isScanned && trial.After.Duration >= 2 * Trial.LastingTime
        let usual = runs.Append(before).Max(run => run.Max())
        select new CheckResult(
            CheckResult.Decide(levels.Max() <= usual || levels.Skip(levels.Count() / 2).Min() <= before.Min(), isLasting),
            $"jobs in {levels.Key}",
            $"{levels.Key} holds up to {Units.Count(levels.Max(), "job")} and never empties. It held at most {usual} without a fault.")
        {
            Cause = AbandonedJobs,
            Role = FailureRole.Separate,
        };
}
