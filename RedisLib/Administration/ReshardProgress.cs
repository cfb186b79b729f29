namespace RedisLib.Administration;

/// <summary>Describes the progress of <c>IClusterAdministrator.ReshardAsync</c>.</summary>
/// <param name="Step">A description of the current step, or the reason for a wait.</param>
/// <param name="MovedSlots">The number of slots that have moved so far.</param>
/// <param name="TotalSlots">The number of slots to move, or 0 if it isn't known yet.</param>
public sealed record ReshardProgress(string Step, int MovedSlots, int TotalSlots)
{
    /// <summary>
    /// Gets the warnings so far, such as unplanned failovers, evictions, and settings that couldn't be restored. The last report has all of
    /// them, even if resharding fails or is canceled.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
