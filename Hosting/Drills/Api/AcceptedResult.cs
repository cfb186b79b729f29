namespace RedisTopologies;

/// <summary>Selects results that are reported, but don't fail a drill.</summary>
/// <param name="Resource">The name of the resource.</param>
/// <param name="Scenario">The scenario, or null for all scenarios.</param>
/// <param name="Cause">The cause, or null for all findings and inconclusive results.</param>
internal sealed record AcceptedResult(string Resource, DrillScenario? Scenario, string? Cause)
{
    /// <summary>The name that stands for both causes of an exit.</summary>
    public const string AnyExit = "exit";

    /// <summary>Determines whether a finding is accepted or, if the cause is null, an inconclusive result.</summary>
    public bool Matches(string resource, string scenario, string? cause) =>
        Resource.Equals(resource, StringComparison.OrdinalIgnoreCase) && (Scenario is null || Scenario.Name == scenario) && HasCause(cause);

    public bool HasCause(string? id) => Cause is null || (id is not null && (Cause.Equals(AnyExit, StringComparison.OrdinalIgnoreCase)
        ? id.Split('/')[0] is "unhandled-error" or "exits-at-startup"
        : $"{id}/".StartsWith($"{Cause}/", StringComparison.OrdinalIgnoreCase)));
}
