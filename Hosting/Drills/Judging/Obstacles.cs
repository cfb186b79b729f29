using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Finds the reasons that a trial says nothing about an app, whatever the checks returned.</summary>
internal static class Obstacles
{
    /// <summary>The share of bad requests in a baseline above which the app may already have been broken.</summary>
    private const double MaxBadShare = 0.5;

    /// <summary>Returns the reason that a scenario doesn't exercise an app, or null if it does.</summary>
    /// <param name="judge">The judge of the timeline.</param>
    /// <param name="app">The app.</param>
    /// <param name="traits">The traits of the scenario.</param>
    /// <param name="options">The options. With <c>--drill</c>, a front end isn't covered unless an app behind it is.</param>
    /// <param name="baseline">The app's baseline, or null for the latest.</param>
    public static string? FindGap(Judge judge, AppTimeline app, ScenarioTraits traits, DrillOptions options, Baseline? baseline = null)
    {
        baseline ??= judge.GetBaseline(app);
        if (!app.UsesRedis && !baseline.WatchesRedis && baseline.Requests.Count > 0
            && judge.Timeline.Apps.Where(other => judge.GetBaseline(other).WatchesRedis).ToList() is [_, ..] active)
        {
            var isKnown = judge.Timeline.Apps.Any(other => other.UsesRedis && app.Dependencies.Contains(other.Name));
            return !options.IsStandalone || active.Exists(other =>
                (!isKnown || app.Dependencies.Contains(other.Name)) && FindGap(judge, other, traits, options) is null)
                ? null
                : "This scenario covers none of the apps that it calls.";
        }

        // An app that reads keys probably writes them too, for example after a cache miss. One that only uses channels may not.
        var needsWrites = traits.HasFlag(ScenarioTraits.AffectsOnlyWrites)
            && (app.Signals.Exists(signal => signal.IsStored) || baseline.Watched.Any(signal => signal.Kind == SignalKind.Read));
        const string advice = " List a request that writes, increase the baseline, or accept this if the app only reads.";
        return baseline switch
        {
            { WatchesRedis: false } => "There was nothing to watch: no Redis command or subscription recurred in the baseline.",
            { WatchesWrites: false } when needsWrites =>
                "This scenario affects only writes, and no write recurred in the baseline." + (options.IsStandalone ? null : advice),
            _ when traits.HasFlag(ScenarioTraits.RestartsApps) && !baseline.Watched.Except(baseline.OnDemand).Any() =>
                "There was nothing to watch: SignalR subscribes on first use, and no request uses a hub.",
            _ => null,
        };
    }

    /// <summary>Returns any other reason that an app's recovery isn't a pass, or null if there is none.</summary>
    public static string? FindForPass(Judge judge, Trial trial)
    {
        var (app, baseline) = (trial.App, trial.Baseline);
        var affectsRunningApps = !trial.Phase.RestartsApps;
        return trial.Phase.MissedBy.Contains(app.Name) ? "It didn't try to connect while Redis was down."
            : affectsRunningApps && trial.Before.Samples is [.., { IsDown: true }]
                ? "It had exited just before the fault. Check its console log."
            : affectsRunningApps && baseline.GetMissing(GetRun(trial)).Except(baseline.GetMissing(trial.Whole)).Any()
                ? "After a restart, it hadn't resumed all of its work when the fault began. Run this scenario alone."
            : baseline.Requests.FirstOrDefault(one => one.Value.BadShare > MaxBadShare).Key is { } unreliable
                ? $"{unreliable} fails too often without a fault to show a recovery."
            : baseline.FailingRequests.Count > 0 && judge.Timeline.Apps.All(one => judge.GetBaseline(one).Requests.Count == 0)
                ? "None of the drill's requests succeeds regularly without a fault, so they can't show a recovery."
            : null;
    }

    /// <summary>Returns the reason that an app's failure to recover isn't a finding, or null if there is none.</summary>
    public static string? FindForFailure(Judge judge, Assessment assessment) =>
        !assessment.Trial.Baseline.IsRunning ? "It wasn't running before the fault. Check its console log."
        : assessment.HasRecovered ? null
        : WasBroken(assessment) ? "It didn't work before this fault, even after a restart. An earlier fault may have damaged its data."
        : FindSource(judge, assessment) is { } source ? $"It may depend on {source.Name}, which failed."
        : null;

    /// <summary>Returns the period from the app's last start until the fault.</summary>
    private static Period GetRun(Trial trial) =>
        trial.App.GetPeriod(trial.Phase.Start - trial.App.GetAge(trial.Phase.Start), trial.Phase.Start);

    /// <summary>Determines whether something that fails hasn't worked since the drill restarted the app.</summary>
    private static bool WasBroken(Assessment assessment)
    {
        var (trial, run) = (assessment.Trial, GetRun(assessment.Trial));
        return trial.Baseline.GetMissing(run).Select(signal => $"{signal}")
            .Concat(trial.Baseline.Requests.Keys.Where(label => !run.GetRequests(label).Any(result => result.IsSuccess)))
            .Any(assessment.Fails);
    }

    /// <summary>Returns another app whose failure can explain this one's, such as the app that fills its queue.</summary>
    private static AppTimeline? FindSource(Judge judge, Assessment own)
    {
        static bool HasOwnProblem(Assessment one) =>
            one.Trial.Last.IsDown || one.Failures.Any(failure => failure.Role == FailureRole.RootCause);
        static bool IsCertain(Assessment one) => one.Failures.Any(failure => failure.Needs == Confirmation.None);

        var app = own.Trial.App;
        return HasOwnProblem(own) ? null : judge.Timeline.Apps.FirstOrDefault(other => other.Name != app.Name && other.UsesRedis
            && judge.Assess(other, own.Trial.Phase) is { Failures.Count: > 0 } theirs
            && (HasOwnProblem(theirs) || (IsCertain(theirs) && !other.Dependencies.Contains(app.Name)))
            && (!IsCertain(own) || app.Dependencies.Contains(other.Name)));
    }
}
