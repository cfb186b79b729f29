using RedisTopologies.Hosting.Drills.Reports;

namespace RedisTopologies;

/// <summary>Specifies the outcome of a drill, or of one scenario for one resource.</summary>
public enum DrillOutcome
{
    /// <summary>The scenario hasn't started.</summary>
    Pending,

    /// <summary>The outcome isn't known yet. Any evidence is provisional.</summary>
    Running,

    /// <summary>Everything that was watched has recovered. Users may still have been affected during the fault.</summary>
    Passed,

    /// <summary>Something didn't recover in time, or the impact exceeded a budget.</summary>
    Failed,

    /// <summary>The resource's process or container exited, and there was no other finding.</summary>
    Exited,

    /// <summary>There is no verdict. For example, there was nothing to watch, or the drill was canceled.</summary>
    Inconclusive,
}

/// <summary>Holds the results of a drill. It contains key patterns, but no keys' values, passwords, or request bodies.</summary>
public sealed record DrillReport
{
    internal DrillReport()
    {
    }

    /// <summary>Gets the version of the JSON format.</summary>
    public int Version { get; } = 1;

    /// <summary>Gets the name of the Redis resource.</summary>
    public string Name { get; internal init; } = string.Empty;

    /// <summary>
    /// Gets the verdict: <see cref="DrillOutcome.Failed"/> if there is a finding that wasn't accepted, or else
    /// <see cref="DrillOutcome.Inconclusive"/> if a result has no verdict and wasn't accepted, or else <see cref="DrillOutcome.Passed"/>.
    /// </summary>
    public DrillOutcome Outcome { get; internal init; }

    /// <summary>Gets a sentence that states the verdict or, while the drill is running, its current step.</summary>
    public string Summary { get; internal init; } = string.Empty;

    /// <summary>Gets how long the drill has run, in seconds.</summary>
    public int Seconds { get; internal init; }

    /// <summary>Gets the selected scenarios, including those that were skipped.</summary>
    public IReadOnlyList<DrillScenarioInfo> Scenarios { get; internal init; } = [];

    /// <summary>Gets the resources that were judged.</summary>
    public IReadOnlyList<DrillResourceInfo> Resources { get; internal init; } = [];

    /// <summary>Gets one result for each resource and each scenario that wasn't skipped.</summary>
    public IReadOnlyList<DrillResult> Results { get; internal init; } = [];

    /// <summary>Gets the two resources whose results are shown side by side, or <see langword="null"/> if there are none.</summary>
    public DrillComparison? Comparison { get; internal init; }

    /// <summary>Gets the causes that the <see cref="Results"/> refer to.</summary>
    public IReadOnlyList<DrillCause> Causes { get; internal init; } = [];

    /// <summary>
    /// Gets what each affected request waited for, and how to reduce an impact that isn't a finding. An item can end with a blank line and
    /// the code to paste.
    /// </summary>
    public IReadOnlyList<string> Recommendations { get; internal init; } = [];

    /// <summary>Gets the observations that don't affect the verdict, such as keys that were lost.</summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    /// <summary>Gets sentences that say which requests reach Redis, which apps are idle, and how to cover more.</summary>
    public IReadOnlyList<string> Coverage { get; internal init; } = [];

    /// <summary>Gets the path of the HTML report, or <see langword="null"/> if it wasn't saved. The JSON file is next to it.</summary>
    public string? Path { get; internal init; }

    internal bool HasBudget { get; init; }

    internal ImpactAdvice Advice { get; init; } = ImpactAdvice.None;

    /// <summary>Gets the warnings about the apps' behavior in the trials, as opposed to those about the limits of the drill.</summary>
    internal IReadOnlyList<string> Harms { get; init; } = [];

    /// <summary>Gets the warnings about known defects of the apps' clients, which even the shortest report shows.</summary>
    internal IReadOnlyList<string> Risks { get; init; } = [];

    /// <summary>Throws unless the drill passed.</summary>
    /// <exception cref="FaultCheckException">The drill has a finding or is inconclusive. The message is the report as text.</exception>
    public void AssertPassed()
    {
        if (Outcome != DrillOutcome.Passed)
        {
            throw new FaultCheckException(ToString())
            {
                Reason = Outcome == DrillOutcome.Failed ? FaultCheckFailure.AssertionFailed : FaultCheckFailure.Incomplete,
            };
        }
    }

    /// <summary>Returns the report as text.</summary>
    public override string ToString() => $"{Summary}\n\n{ReportText.WriteDetails(this)}";
}

/// <summary>Identifies two versions of an app that a drill compares.</summary>
public sealed class DrillComparison
{
    internal DrillComparison(string original, string changed, string change) => (Original, Changed, Change) = (original, changed, change);

    /// <summary>Gets the name of the resource without the change.</summary>
    public string Original { get; }

    /// <summary>Gets the name of the resource with the change.</summary>
    public string Changed { get; }

    /// <summary>Gets the code or setting that <see cref="Changed"/> adds.</summary>
    public string Change { get; }

    internal IReadOnlyList<string> Apps => [Original, Changed];
}

/// <summary>Describes a scenario in a <see cref="DrillReport"/>.</summary>
/// <param name="Name">The name of the scenario.</param>
/// <param name="Description">A description of what happens.</param>
/// <param name="SkipReason">The reason that the scenario doesn't apply, or <see langword="null"/> if it does.</param>
public sealed record DrillScenarioInfo(string Name, string Description, string? SkipReason)
{
    /// <summary>Gets the observation that showed that the fault took effect, or <see langword="null"/> if there was none.</summary>
    public string? Proof { get; init; }
}

/// <summary>Describes a resource in a <see cref="DrillReport"/>.</summary>
/// <param name="Name">The name of the resource.</param>
/// <param name="Clients">The Redis clients that the resource reported, such as <c>ioredis 6.1.0</c>.</param>
/// <param name="Watched">The commands, subscriptions and requests that recur without a fault.</param>
public sealed record DrillResourceInfo(string Name, IReadOnlyList<string> Clients, IReadOnlyList<string> Watched)
{
    /// <summary>Gets the commands and subscriptions that were seen, but too rarely to be judged.</summary>
    public IReadOnlyList<string> Unwatched { get; init; } = [];

    /// <summary>Gets the Redis traffic that each request causes.</summary>
    public IReadOnlyList<DrillRequestCost> Costs { get; init; } = [];
}

/// <summary>Holds the result of one scenario for one resource.</summary>
/// <param name="Resource">The name of the resource.</param>
/// <param name="Scenario">The name of the scenario.</param>
/// <param name="Outcome">The outcome.</param>
public sealed record DrillResult(string Resource, string Scenario, DrillOutcome Outcome)
{
    /// <summary>
    /// Gets the seconds from the end of the fault until the resource recovered or, if it didn't, until the drill stopped waiting.
    /// A recovery time is a lower bound, because periodic work could have succeeded before its next attempt.
    /// </summary>
    public int? Seconds { get; init; }

    /// <summary>Gets sentences that describe what didn't recover, or why there is no verdict.</summary>
    public IReadOnlyList<string> Evidence { get; init; } = [];

    /// <summary>Gets the <see cref="DrillCause.Id"/> of the first finding, or <see langword="null"/> if there is none.</summary>
    public string? Cause { get; init; }

    /// <summary>Gets the findings. A result can have several, such as an exit and a hang after the restart.</summary>
    public IReadOnlyList<DrillFinding> Findings { get; init; } = [];

    /// <summary>Gets what the resource's users saw, or <see langword="null"/> if the scenario didn't complete.</summary>
    public DrillImpact? Impact { get; init; }

    /// <summary>Gets a value indicating whether the result would fail the drill if it hadn't been accepted.</summary>
    public bool IsAccepted { get; init; }

    /// <summary>
    /// Gets a value indicating whether the result is inconclusive only because the resource is idle, or only reads in a scenario that
    /// affects writes. With <c>--drill</c>, such a result doesn't withhold the verdict on the others.
    /// </summary>
    public bool IsUncovered { get; init; }
}

/// <summary>Describes the cause of one or more findings.</summary>
/// <param name="Id">An identifier, such as <c>missing-group</c>.</param>
/// <param name="Title">A sentence that states the cause.</param>
/// <param name="Advice">What to do.</param>
/// <param name="Code">The code of the fix, or <see langword="null"/> if there is none.</param>
public sealed record DrillCause(string Id, string Title, string Advice, string? Code = null);

/// <summary>Describes one finding in a <see cref="DrillResult"/>.</summary>
/// <param name="Cause">The <see cref="DrillCause.Id"/> of its cause.</param>
/// <param name="State">A phrase that says what happened, such as <c>exited</c> or <c>didn't recover within 90 s</c>.</param>
/// <param name="Evidence">Sentences that describe what was observed.</param>
public sealed record DrillFinding(string Cause, string State, IReadOnlyList<string> Evidence)
{
    /// <summary>Gets a value indicating whether the finding was accepted.</summary>
    public bool IsAccepted { get; init; }
}
