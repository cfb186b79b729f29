using RedisTopologies.Hosting.Drills.Checks;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Decides how long to wait for one app after a fault, and at which time the app is judged.</summary>
internal sealed class RecoveryWatch(Judge judge, DrillOptions options, AppTimeline app, Phase phase)
{
    /// <summary>The seconds to wait for a problem that an earlier trial had too. A new problem is then shown as provisional.</summary>
    private const double ShortWait = 9;

    /// <summary>The seconds to wait for a known problem if the app may still be starting, or reconnecting with a backoff.</summary>
    private const double ReconnectWait = 30;

    /// <summary>The shortest wait for a silent connection, which StackExchange.Redis can need over a minute to detect.</summary>
    private const double SilenceWait = 75;

    private readonly Assessment[] _earlier = [.. judge.GetTrials(app).Where(one => !one.HasRecovered)];
    private double _lastSilent;
    private double? _lastRecovered;

    public AppTimeline App => app;

    /// <summary>Gets a value indicating whether the trial needn't wait for this app any longer.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Gets the latest assessment if its problems have lasted long enough to show them; otherwise, null.</summary>
    public Assessment? Provisional { get; private set; }

    /// <summary>Assesses the app after a new sample. An app that has recovered can still fail while the trial waits for others.</summary>
    public void Update(double now)
    {
        var current = judge.Assess(app, phase, now);
        var (trial, isSilent) = (current.Trial, current.Fails(SilenceCheck.Subject));
        _lastSilent = isSilent ? now : _lastSilent;
        _lastRecovered = current.HasRecovered ? now
            : now - _lastRecovered > Trial.DoubtTime || trial.Whole.Exits.Any(exit => exit.Time > _lastRecovered) ? null
            : _lastRecovered;
        phase.VerdictTimes[app.Name] = _lastRecovered ?? now;

        var waited = now - Math.Max(trial.After.Start, isSilent ? 0 : _lastSilent);
        Provisional = current.Problems.Any(problem => problem.IsExit || waited >= (isSilent ? SilenceWait : ShortWait)) ? current : null;
        IsOver = _lastRecovered is not null
            ? current.Failures.Count == 0 && current.Doubts.All(doubt => doubt.Needs == Confirmation.ControlAndRepetition)
            : !trial.Baseline.IsRunning || ExitCheck.KeepsExiting(trial) || waited >= GetShortWait(current, isSilent)
                || trial.After.Duration >= judge.Timeline.RecoveryTimeout + GetGrace(current);
    }

    /// <summary>Returns the additional time for an app that is undecided at the timeout.</summary>
    private static double GetGrace(Assessment current) => current.IsUndecided
        ? Trial.DoubtTime + current.Trial.Baseline.Work.Values.Select(work => work.StopTime).Append(0).Max()
        : 0;

    private bool IsAccepted(Assessment one) => one.Problems.Where(problem => !problem.IsExit).Select(problem => problem.Cause.Id)
        .DefaultIfEmpty().All(cause => options.IsAccepted(app.Name, one.Trial.Phase.Scenario!, cause));

    /// <summary>Returns the time to wait if an earlier trial had the same problem; otherwise, null.</summary>
    private double? GetShortWait(Assessment current, bool isSilent)
    {
        static int CountConnections(Assessment one) => one.Trial.Last.Connections.Open + one.Trial.Last.Connections.Silent;

        // A shorter wait must never fail a drill that would otherwise pass.
        var relevant = Array.FindAll(_earlier, earlier => !IsAccepted(earlier) || IsAccepted(current));
        var same = Array.FindAll(relevant, earlier => current.IsUndecided
            ? earlier.IsUndecided && earlier.Doubts.IntersectBy(current.Doubts.Select(one => one.Subject), one => one.Subject).Any()
            : current.Failures.Any(failure => earlier.Fails(failure.Subject)));

        // The same symptom without its earlier root cause may be only a slow recovery.
        var alike = Array.FindAll(same, earlier => earlier.Trial.HasRestarted == current.Trial.HasRestarted
            && earlier.Failures.All(failure => failure.Role != FailureRole.RootCause || current.Fails(failure.Subject)));
        var isRecurring = same.Length > 1 || same.Any(earlier => earlier.Failures.All(failure => failure.Role != FailureRole.RootCause));
        return alike.Length == 0 && !isRecurring ? null
            : isSilent && !same.Any(earlier => earlier.Fails(SilenceCheck.Subject)) ? SilenceWait
            : alike.Length == 0 || current.IsUndecided || CountConnections(current) < alike.Min(CountConnections) ? ReconnectWait
            : ShortWait;
    }
}
