namespace RedisTopologies.Hosting.Drills.Judging;

/// <summary>Specifies how an app differs from its baseline.</summary>
internal enum ProblemKind
{
    Exit,
    NotRunning,
    Request,
    Error,
    Unhealthy,
    SilentConnection,
    ReplicaConnection,
    Subscription,
    Stopped,
}

/// <summary>Describes one way in which an app differs from its baseline.</summary>
/// <param name="Kind">The kind of difference.</param>
/// <param name="Subject">The signal, request or error code that differs.</param>
/// <param name="Text">A sentence that describes the difference.</param>
/// <param name="IsCertain">
/// Whether the difference is a failure in itself. Otherwise, it may be the app's normal behavior, such as a job that has finished.
/// </param>
internal sealed record Problem(ProblemKind Kind, string Subject, string Text, bool IsCertain)
{
    /// <summary>Gets a value indicating whether this is a request that got no response at all.</summary>
    public bool IsUnanswered { get; init; }
}

/// <summary>Holds the judge's view of an app at one point in a scenario.</summary>
/// <param name="Recovery">The time from the end of the fault to the recovery, or null if the app hasn't recovered.</param>
/// <param name="Problems">The lasting differences from the baseline. There may be none while the app is settling.</param>
internal sealed record Assessment(TimeSpan? Recovery, IReadOnlyList<Problem> Problems)
{
    /// <summary>Gets the exception types and error codes that the app has logged since the fault began, but not before.</summary>
    public IReadOnlyList<string> LoggedErrors { get; init; } = [];

    public bool HasExited => Has(ProblemKind.Exit);

    public bool IsCertain => Problems.Any(problem => problem.IsCertain);

    public bool Has(ProblemKind kind) => Problems.Any(problem => problem.Kind == kind);
}
