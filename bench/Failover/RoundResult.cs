namespace Failover;

/// <summary>The measurements from one failover round.</summary>
/// <param name="WriteGap">The longest interval without an acknowledged write.</param>
/// <param name="Promotion">The time from the fault until a new master was promoted, according to the server logs.</param>
/// <param name="ReadGap">The longest interval without a successful read.</param>
/// <param name="Slowest">The highest latency of any request, including failed ones.</param>
/// <param name="Errors">The number of failed requests by kind.</param>
/// <param name="Acknowledged">The number of acknowledged writes.</param>
/// <param name="Lost">The number of acknowledged writes that were lost.</param>
/// <param name="Switches">The number of times that the node serving writes changed. More than one indicates a second failover.</param>
internal sealed record RoundResult(
    TimeSpan WriteGap, TimeSpan? Promotion, TimeSpan ReadGap, TimeSpan Slowest, IReadOnlyDictionary<string, int> Errors, int Acknowledged,
    int Lost, int Switches)
{
    /// <summary>Computes the measurements for a round.</summary>
    /// <param name="outcomes">All completed requests.</param>
    /// <param name="promotion">The time until a new master was promoted.</param>
    /// <param name="lost">The number of acknowledged writes that were lost.</param>
    public static RoundResult From(IReadOnlyCollection<Outcome> outcomes, TimeSpan? promotion, int lost)
    {
        var writes = outcomes.Where(outcome => outcome is { IsWrite: true, Error: null }).ToList();
        var servedBy = writes.OrderBy(outcome => outcome.Ended).Select(outcome => outcome.ServedBy).ToList();
        return new RoundResult(
            LongestGap(outcomes.Where(outcome => outcome.IsWrite)),
            promotion,
            LongestGap(outcomes.Where(outcome => !outcome.IsWrite)),
            outcomes.Max(outcome => outcome.Duration),
            outcomes.Where(outcome => outcome.Error is not null).CountBy(outcome => outcome.Error!).ToDictionary(),
            writes.Count,
            lost,
            servedBy.Zip(servedBy.Skip(1), (before, after) => before != after).Count(hasChanged => hasChanged));
    }

    private static TimeSpan LongestGap(IEnumerable<Outcome> outcomes)
    {
        var ends = outcomes.Where(outcome => outcome.Error is null).Select(outcome => outcome.Ended).Order().ToList();
        return ends.Count < 2 ? TimeSpan.MaxValue : ends.Zip(ends.Skip(1), (before, after) => after - before).Max();
    }
}
