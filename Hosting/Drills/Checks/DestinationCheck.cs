using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Checks that work goes to the same database, keys, and channels as before the fault.</summary>
internal static class DestinationCheck
{
    private static readonly DrillCause WrongDatabase = new(
        "wrong-database",
        "The app uses another database after it reconnects.",
        "Set the database in the client's connection options instead of sending SELECT once. Every new connection starts in database 0.");

    private static readonly DrillCause WrongKeys = new(
        "wrong-keys",
        "The app uses other keys or channels after it reconnects.",
        "Create every connection with the same options, including any key prefix.");

    public static IEnumerable<CheckResult> Run(Trial trial)
    {
        var (baseline, recent) = (trial.Baseline, trial.Recent);
        var databases = baseline.Runs.SelectMany(run => run.Signals).Where(signal => signal.Pattern is null).ToHashSet();
        var added = recent.Signals.Where(signal => !baseline.Runs.Any(run => run.Has(signal))).ToArray();

        // A journey that keeps signing in uses other keys than its requests do.
        var isSigningIn = baseline.Requests.Keys.SelectMany(recent.GetRequests).Any(result => result.LacksSession);
        foreach (var signal in baseline.Watched)
        {
            // Some of a pool's connections may be in the wrong database while the others are in the right one.
            if (Array.Find(added, other => other with { Database = signal.Database } == signal) is { } moved
                && !databases.Contains(moved with { Pattern = null }))
            {
                yield return Describe(trial, signal, moved, $"{signal} now goes to database {moved.Database}.", WrongDatabase);
            }

            // A name can contain an ID that changes with each start.
            if (!trial.HasRestarted && !isSigningIn && trial.Before.Has(signal) && !recent.Has(signal)
                && baseline.Runs.All(run => run.Has(signal))
                && baseline.GetSubstitutes(signal, recent).Intersect(added)
                    .FirstOrDefault(other => other.Command == signal.Command && !trial.Before.Has(other)) is { } renamed)
            {
                yield return Describe(trial, signal, renamed, $"It has replaced {signal} with {renamed}.", WrongKeys);
            }
        }
    }

    private static CheckResult Describe(Trial trial, Signal signal, Signal other, string text, DrillCause cause) =>
        new(CheckResult.Decide(isNormal: false, trial.Recent.GetSeries(other).Sightings.Length > 1), $"destination of {signal}", text)
        {
            Cause = cause,
            Role = FailureRole.RootCause,
        };
}
