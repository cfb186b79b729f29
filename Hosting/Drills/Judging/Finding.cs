using RedisTopologies.Hosting.Drills.Checks;

namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Describes a problem for a report.</summary>
internal sealed record Finding(DrillCause Cause, string State, IReadOnlyList<string> Evidence)
{
    private const int MaxResults = 5;
    private const int MaxLoggedErrors = 4;

    public static Finding CreateProvisional(Assessment assessment, Problem problem) =>
        new(problem.Cause, problem.Failures[0].State ?? "hasn't recovered yet (provisional)", List(assessment, problem.Failures));

    public static Finding Create(Occurrence occurrence, Assessment[] tries)
    {
        var (assessment, problem, support) = occurrence;
        var (trial, waited) = (assessment.Trial, (int)assessment.Trial.After.Duration);
        var state = problem.Failures[0].State ?? (ExitCheck.KeepsExiting(trial) ? "didn't recover" : $"didn't recover within {waited} s");
        var count = tries.Count(one => problem.Failures.Any(failure => one.Fails(failure.Subject)));
        var qualifier = support switch
        {
            not Support.Confirmed => " (provisional)",
            _ when count < tries.Length => $" in {count} of {tries.Length} tries",
            _ => null,
        };
        string[] note = problem switch
        {
            { IsExit: true } when assessment.HasRecovered => ["It recovered after the drill restarted it."],
            { IsExit: true } or { IsHarm: true } => [],
            _ when trial.Whole.Exits.Any() => ["This happened after it had exited and the drill had restarted it."],
            _ when waited < (int)trial.Timeline.RecoveryTimeout =>
                ["The drill didn't wait longer, because it had already seen this problem."],
            _ => [],
        };
        return new(problem.Cause, state + qualifier, [.. List(assessment, problem.Failures), .. note]);
    }

    /// <summary>Returns the texts of the first few results, followed by the errors that the app logged.</summary>
    public static string[] List(Assessment assessment, IReadOnlyList<CheckResult> results) =>
    [
        .. results.Take(MaxResults).Select(result => result.Text),
        .. results.Skip(MaxResults).Take(1).Select(_ => $"Further differences: {results.Count - MaxResults}."),
        .. assessment.Trial.LoggedErrors.Chunk(MaxLoggedErrors).Take(1).Select(errors => $"It logged {string.Join(", ", errors)}."),
    ];
}
