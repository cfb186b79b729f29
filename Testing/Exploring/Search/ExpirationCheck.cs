namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Describes the expirations of the keys in one run.</summary>
/// <param name="Expiring">The keys that had an expiration at any point in the race.</param>
/// <param name="PermanentBefore">The keys that had no expiration before the race.</param>
/// <param name="PermanentAfter">The keys that had no expiration after the race.</param>
internal sealed record Expirations(IEnumerable<string> Expiring, IEnumerable<string> PermanentBefore, IEnumerable<string> PermanentAfter);

/// <summary>Finds keys that have lost their expiration, by comparing a run with those in which the actors ran one at a time.</summary>
internal sealed class ExpirationCheck
{
    private readonly HashSet<string> _expiring = new(StringComparer.Ordinal);
    private readonly HashSet<string> _permanent = new(StringComparer.Ordinal);

    public void AddSerialRun(Expirations run)
    {
        _expiring.UnionWith(run.Expiring.Select(Text.Mask));
        _permanent.UnionWith(run.PermanentBefore.Concat(run.PermanentAfter).Select(Text.Mask));
    }

    /// <summary>Returns a key that was left without its expiration, or null if there is none.</summary>
    public string? FindPermanentKey(Expirations run) => _expiring.Count == 0
        ? null
        : run.PermanentAfter.Where(key => Text.Mask(key) is var pattern && _expiring.Contains(pattern) && !_permanent.Contains(pattern))
            .Min(StringComparer.Ordinal);
}
