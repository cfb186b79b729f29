using RedisTopologies.Hosting.Drills.Baselines;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Checks;

/// <summary>Provides the input of a check: one app's timeline in one phase, up to a point in time.</summary>
internal sealed class Trial(DrillTimeline timeline, AppTimeline app, Baseline baseline, Phase phase, double now)
{
    /// <summary>The seconds for which a state must persist to count as lasting.</summary>
    public const double LastingTime = 3;

    /// <summary>The seconds after which a difference that could be chance no longer delays a pass.</summary>
    public const double DoubtTime = 20;

    /// <summary>The minimum number of samples with an event before the event counts as a lasting failure.</summary>
    private const int LastingSamples = 3;

    public DrillTimeline Timeline => timeline;

    public AppTimeline App => app;

    public Baseline Baseline => baseline;

    public Phase Phase => phase;

    public double Now => now;

    /// <summary>Gets the period before the fault that is as long as the baseline, or shorter if the app started later.</summary>
    public Period Before => field ??= app.GetPeriod(phase.Start - Math.Min(baseline.First.Duration, app.GetAge(phase.Start)), phase.Start);

    /// <summary>Gets the period since the fault began.</summary>
    public Period Whole => field ??= app.GetPeriod(phase.Start, now);

    /// <summary>Gets the period since the fault ended, or since the app was last restarted if that's later.</summary>
    public Period After => field ??= app.GetPeriod(Math.Max(phase.FaultEnd, now - app.GetAge(now)), now);

    /// <summary>Gets the end of <see cref="After"/>, in which the app must behave normally.</summary>
    public Period Recent => field ??= After.GetLast(GetWindow(After.Start));

    public AppSample Last => Whole.Samples[^1];

    public bool HasRestarted => app.GetAge(now) < Whole.Duration;

    /// <summary>Gets the exception types and error codes that the app has logged since the fault began, but not in the baseline.</summary>
    public IEnumerable<string> LoggedErrors => Whole.Samples.SelectMany(sample => sample.LoggedErrors).Except(baseline.Errors);

    /// <summary>Returns the number of recent seconds by which to judge something that resumed at the specified time.</summary>
    /// <remarks>The window grows, so that a lasting failure can't pass because of a few lucky seconds.</remarks>
    public double GetWindow(double resumed) => Math.Min(now - resumed, Math.Max(timeline.SettleTime, (now - resumed) / 2));

    /// <summary>Checks that an event has stopped occurring. <paramref name="times"/> lists its occurrences after the fault.</summary>
    /// <remarks>If <paramref name="canRecur"/> is true, the event must be absent for all of <see cref="DoubtTime"/>.</remarks>
    public CheckResult CheckEvents(string subject, string text, DrillCause? cause, IReadOnlyList<double> times, bool canRecur = false)
    {
        var gap = times.Zip(times.Skip(1), (earlier, later) => later - earlier).Append(0).Max();
        var isOver = now - times[^1] > (canRecur ? DoubtTime : Math.Min((2 * gap) + 1, DoubtTime));
        return new(CheckResult.Decide(isOver, times.Count >= LastingSamples), subject, text, cause)
        {
            Since = times[^1],
            Needs = Confirmation.None,
            Role = FailureRole.RootCause,
        };
    }

    /// <summary>Checks a state that's either normal or abnormal in each sample after the fault.</summary>
    public CheckResult CheckState(string subject, string text, IEnumerable<bool> isAbnormal)
    {
        var times = After.Samples.Zip(isAbnormal).ToLookup(pair => pair.Second, pair => pair.First.Time);
        var (abnormal, normal) = (times[true].LastOrDefault(), times[false].LastOrDefault(After.Start));
        return new(CheckResult.Decide(normal > abnormal, now - normal >= LastingTime), subject, text)
        {
            Since = Math.Min(normal, abnormal),
        };
    }
}
