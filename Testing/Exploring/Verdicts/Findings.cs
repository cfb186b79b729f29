using RedisTopologies.Testing.Exploring.Running;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Holds what a search has found.</summary>
internal sealed record Findings(Coverage Coverage)
{
    /// <summary>Gets the shortest run that failed, or null if none did.</summary>
    public Run? Failed { get; init; }

    /// <summary>Gets a value indicating whether the failed run failed again when it was repeated.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>Gets a description of the first run that departed from an earlier one, or null if none did.</summary>
    public string? Divergence { get; init; }

    /// <summary>Gets a value indicating whether the search reached its last run.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Adds the failure and the divergence of an earlier attempt. Only a complete, repeatable search dismisses them.</summary>
    public Findings MergeUnconfirmed(Findings? earlier) => earlier is null || (IsComplete && Divergence is null)
        ? this
        : this with { Failed = Failed ?? earlier.Failed, Divergence = Divergence ?? earlier.Divergence };
}
