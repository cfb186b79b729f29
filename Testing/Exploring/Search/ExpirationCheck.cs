namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Describes the expirations of the keys in one run.</summary>
internal sealed record Expirations
{
    /// <summary>Gets the keys that had an expiration at any point in the race.</summary>
    public IReadOnlyList<string> Expiring { get; init; } = [];

    /// <summary>Gets the keys that had no expiration before the race, and those that an actor passed to <c>PERSIST</c>.</summary>
    public IReadOnlyList<string> MeantToStay { get; init; } = [];

    /// <summary>Gets the keys that had no expiration after the race.</summary>
    public IReadOnlyList<string> Permanent { get; init; } = [];

    /// <summary>Gets the keys that an actor was still polling when the race ended.</summary>
    public IReadOnlyList<string> Awaited { get; init; } = [];
}

/// <summary>Finds keys that lack an expiration, by comparing a run with those in which the actors ran one at a time.</summary>
internal sealed class ExpirationCheck
{
    private readonly HashSet<string> _expiring = new(StringComparer.Ordinal);
    private readonly HashSet<string> _permanent = new(StringComparer.Ordinal);

    public void AddSerialRun(Expirations run)
    {
        _expiring.UnionWith(run.Expiring.Select(Text.Mask));
        _permanent.UnionWith(run.MeantToStay.Concat(run.Permanent).Select(Text.Mask));
    }

    /// <summary>Returns a description of a key that should have an expiration, or null if there is none.</summary>
    public string? FindProblem(Expirations run)
    {
        var left = run.Permanent.Except(run.MeantToStay).Where(key => !_permanent.Contains(Text.Mask(key))).Order(StringComparer.Ordinal);
        static string Show(string key) => Text.Shorten(key, 2 * Text.MaxLength);
        return left.FirstOrDefault(key => _expiring.Contains(Text.Mask(key))) is { } lost
                ? $"The key '{Show(lost)}' was left without an expiration. It has one when the actors run one at a time. "
                    + "Set a key and its expiration in one command, transaction, or script."
            : left.Intersect(run.Awaited).FirstOrDefault() is { } stuck
                ? $"An actor keeps waiting for the key '{Show(stuck)}', which was left behind and never expires. Give it an expiration."
            : null;
    }
}
