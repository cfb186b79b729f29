namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds what is known about one app at the end of a scenario.</summary>
internal sealed record JudgedApp(string Name, Baseline Baseline, Assessment Assessment)
{
    /// <summary>Gets a value indicating whether the app references Redis. If not, it only receives the drill's requests.</summary>
    public bool UsesRedis { get; init; } = true;

    /// <summary>Gets a value indicating whether the fault was over before the app tried to use Redis.</summary>
    public bool HasMissedFault { get; init; }

    /// <summary>Gets a value indicating whether the app has sent a write at any time in the drill.</summary>
    public bool HasWritten { get; init; }

    public IReadOnlyList<ClientLibrary> Clients { get; init; } = [];

    /// <summary>Gets the names of the other apps that this app calls.</summary>
    public IReadOnlyList<string> Dependencies { get; init; } = [];

    /// <summary>
    /// Gets a value indicating whether a problem is in the app's own process or connections, so no other app can be its cause.
    /// </summary>
    public bool HasOwnProblem => Assessment.Problems.Any(problem =>
        problem.Kind is ProblemKind.Exit or ProblemKind.Error or ProblemKind.SilentConnection or ProblemKind.ReplicaConnection);
}

/// <summary>Holds a result and, if it's a finding, its cause.</summary>
internal sealed record Verdict(DrillResult Result, DrillCause? Cause = null);

/// <summary>Turns the assessments of all apps in one scenario into results.</summary>
/// <param name="scenario">The scenario.</param>
/// <param name="waited">The time from the end of the fault to the assessments.</param>
/// <param name="apps">The apps.</param>
internal sealed class Verdicts(DrillScenario scenario, TimeSpan waited, IReadOnlyList<JudgedApp> apps)
{
    /// <summary>The maximum number of problems that a result lists.</summary>
    private const int MaxProblems = 5;

    private const int MaxLoggedErrors = 4;

    public DrillScenario Scenario => scenario;

    public static Verdict Inconclusive(string app, DrillScenario scenario, params IReadOnlyList<string> evidence) =>
        new(new(app, scenario.Name, DrillOutcome.Inconclusive) { Evidence = evidence });

    /// <summary>Returns the finding that an app will have unless it still recovers.</summary>
    public static Verdict Provisional(DrillScenario scenario, TimeSpan waited, JudgedApp app)
    {
        var finding = Find(scenario, waited, app);
        return finding with { Result = finding.Result with { Outcome = DrillOutcome.Running } };
    }

    /// <summary>Determines whether an app's problems could also be its normal behavior, or an effect of its restart.</summary>
    public bool NeedsConfirmation(string name) => apps.First(app => app.Name == name) is { Assessment: { Problems.Count: > 0 } found } app
        && (!found.IsCertain || (scenario == DrillScenario.DownAtStartup && found.Problems.Any(problem => problem.IsUnanswered)))
        && GetObstacle(app) is null;

    /// <summary>Returns the verdict for an app that doesn't need confirmation.</summary>
    public Verdict Get(string name)
    {
        var app = apps.First(one => one.Name == name);
        return app.Assessment.Recovery is { } recovery ? Pass(app, recovery)
            : GetObstacle(app) is { } obstacle ? Inconclusive(name, scenario, [obstacle, .. GetEvidence(app.Assessment)])
            : Find(scenario, waited, app);
    }

    /// <summary>Determines whether anything that stopped in the scenario continues throughout a control run without a fault.</summary>
    public bool IsSteady(string name, Baseline control) => control.IsRunning && apps.First(app => app.Name == name).Assessment.Problems
        .Any(problem => problem.Kind == ProblemKind.Exit || control.Watched.Contains(problem.Subject));

    /// <summary>Returns the verdict for an app whose work also stopped in a control run. It's judged by the rest of its work.</summary>
    public Verdict GetIrregular(string name, Baseline control)
    {
        var app = apps.First(one => one.Name == name);
        return control.IsRunning && !app.Assessment.Has(ProblemKind.Request)
            ? Pass(app with { Baseline = control }, recovery: null)
            : Inconclusive(name, scenario, ["This also happens without a fault:", .. GetEvidence(app.Assessment)]);
    }

    /// <summary>Returns the verdict for an app after the scenario has been repeated.</summary>
    public Verdict GetRepeated(string name, Assessment repeated)
    {
        var app = apps.First(one => one.Name == name);
        return repeated.Problems.IntersectBy(app.Assessment.Problems.Select(one => one.Subject), one => one.Subject).Any()
            ? Find(scenario, waited, app with { Assessment = repeated })
            : Inconclusive(name, scenario, ["This happened once, but not when the scenario was repeated:", .. GetEvidence(app.Assessment)]);
    }

    private static Verdict Find(DrillScenario scenario, TimeSpan waited, JudgedApp app)
    {
        var cause = KnownCauses.Find(scenario, app.Assessment, app.Clients);
        var hasExited = app.Assessment.HasExited;
        return new(
            new(app.Name, scenario.Name, hasExited ? DrillOutcome.Exited : DrillOutcome.Failed)
            {
                Seconds = hasExited ? null : (int)waited.TotalSeconds,
                Evidence = GetEvidence(app.Assessment),
                Cause = cause.Id,
            },
            cause);
    }

    private static string[] GetEvidence(Assessment assessment) =>
    [
        .. assessment.Problems.Take(MaxProblems).Select(problem => problem.Text),
        .. assessment.Problems.Skip(MaxProblems).Take(1).Select(_ => $"Further differences: {assessment.Problems.Count - MaxProblems}."),
        .. assessment.LoggedErrors.Chunk(MaxLoggedErrors).Take(1).Select(errors => $"It logged {string.Join(", ", errors)}."),
    ];

    private Verdict Pass(JudgedApp app, TimeSpan? recovery)
    {
        var isWatched = app.Baseline.WatchesRedis
            || (!app.UsesRedis && app.Baseline.Requests.Count > 0 && apps.Any(other => other.Baseline.WatchesRedis));

        // An app that reads keys probably writes them too, for example after a cache miss. One that only uses channels may not.
        var needsWrites = (scenario == DrillScenario.DemotedPrimary || scenario == DrillScenario.FullMemory)
            && (app.HasWritten || app.Baseline.Recurring.Keys.Any(signal => signal.Kind == SignalKind.Read));
        return !isWatched
                ? Inconclusive(app.Name, scenario, "There was nothing to watch: no Redis command or subscription recurred in the baseline.")
            : app.HasMissedFault ? Inconclusive(app.Name, scenario, "It didn't try to connect while Redis was down.")
            : needsWrites && !app.Baseline.WatchesWrites
                ? Inconclusive(
                    app.Name,
                    scenario,
                    "This scenario affects only writes, and no write recurred in the baseline.",
                    "List a request that writes, increase the baseline, or accept this if the app only reads.")
            : new(new(app.Name, scenario.Name, DrillOutcome.Passed) { Seconds = (int?)recovery?.TotalSeconds });
    }

    /// <summary>Returns the reason that an app's failure to recover isn't a finding, or null if there is none.</summary>
    private string? GetObstacle(JudgedApp app)
    {
        // Work also stops if its source has failed, such as the app that fills a queue.
        var source = app.HasOwnProblem ? null : apps.FirstOrDefault(other => other != app && other.UsesRedis
            && other.Assessment.IsCertain && (other.HasOwnProblem || !other.Dependencies.Contains(app.Name))
            && (!app.Assessment.IsCertain || app.Dependencies.Contains(other.Name)));
        return !app.Baseline.IsRunning ? "It wasn't running before the fault. Check its console log."
            : source is not null ? $"It may depend on {source.Name}, which failed."
            : app.Assessment.Has(ProblemKind.NotRunning) ? "It didn't start. Check its console log."
            : app.Assessment.Problems.Count == 0 ? "It kept alternating between working and failing."
            : null;
    }
}
