using RedisTopologies;

namespace Drills;

/// <summary>One drill of an app from the corpus. Its name is also the name of its report directory.</summary>
internal sealed record DrillCase(string Name, CorpusApp App, string[] Bugs, string[] Scenarios, int Seed);

/// <summary>The report of a drill, or the error that prevented it.</summary>
internal sealed record CaseResult(DrillCase Case, DrillReport? Report, string? Error = null)
{
    /// <summary>Gets the drill's outcome, or null if it didn't run.</summary>
    public DrillOutcome? Outcome => Report?.Outcome;

    public override string ToString()
    {
        var start = $"{Case.Name,-46} {(Case.Scenarios is [var only] ? only : $"{Case.Scenarios.Length} scenarios"),-20}";
        return Report is null
            ? $"{start} Error        {Error}"
            : $"{start} {Outcome,-12} {string.Join(',', Report.Causes.Select(cause => cause.Id).DefaultIfEmpty("-")),-24} "
                + $"{Report.Seconds,4} s";
    }
}
