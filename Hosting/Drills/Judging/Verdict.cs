namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Holds the result of one scenario for one app, and what the drill still has to run to settle it.</summary>
/// <param name="Result">The result.</param>
/// <param name="ControlAge">The seconds for which the app must run without a fault, or null if it needs no control run.</param>
/// <param name="NeedsRepetition">Whether the scenario must run a second time.</param>
internal sealed record Verdict(DrillResult Result, double? ControlAge = null, bool NeedsRepetition = false)
{
    public IReadOnlyList<DrillCause> Causes { get; private init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public Verdict WithFindings(IReadOnlyList<Finding> findings) => this with
    {
        Causes = [.. findings.Select(finding => finding.Cause)],
        Result = Result with
        {
            Cause = findings.Count > 0 ? findings[0].Cause.Id : null,
            Findings = [.. findings.Select(finding => new DrillFinding(finding.Cause.Id, finding.State, finding.Evidence))],
            Evidence = [.. findings.SelectMany(finding => finding.Evidence).Union(Result.Evidence)],
        },
    };
}
