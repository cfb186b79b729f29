using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds the result of one scenario for one app, and what the drill still has to run to settle it.</summary>
internal sealed record Verdict(DrillResult Result)
{
    public IReadOnlyList<DrillCause> Causes { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Gets the seconds for which the app must run without a fault, or null if it needs no control run.</summary>
    public double? ControlAge { get; init; }

    public bool NeedsRepetition { get; init; }

    public static Verdict Create(AppTimeline app, string scenario, DrillOutcome outcome, params IReadOnlyList<string> evidence) =>
        new(new DrillResult(app.Name, scenario, outcome) { Evidence = evidence });
}
