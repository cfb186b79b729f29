namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Describes what happened to one key in a race.</summary>
internal sealed class KeyRecord(string name)
{
    public string Name => name;

    public string Pattern => field ??= Text.GetPattern(name);

    /// <summary>Gets the IDs of the steps that used the key. A step has the same ID in each run, whatever the key is called.</summary>
    public HashSet<int> Steps { get; } = [];

    /// <summary>Gets or sets a value indicating whether the key existed at any point.</summary>
    public bool HasExisted { get; set; }

    /// <summary>Gets or sets a value indicating whether the key had an expiration at any point.</summary>
    public bool HadExpiration { get; set; }

    /// <summary>Gets or sets a value indicating whether the key had an expiration at the start, or an <c>EXPIRE</c> failed.</summary>
    public bool IsMeantToExpire { get; set; }

    /// <summary>Gets or sets a value indicating whether the key was permanent at the start, or was passed to <c>PERSIST</c>.</summary>
    public bool IsMeantToStay { get; set; }

    /// <summary>Gets or sets a value indicating whether the key exists without an expiration after the race.</summary>
    public bool IsPermanent { get; set; }

    /// <summary>Gets or sets a value indicating whether an actor was still polling the key when the race ended.</summary>
    public bool IsAwaited { get; set; }
}

/// <summary>Finds keys that lack an expiration, by comparing a run with those in which the actors ran one at a time.</summary>
/// <param name="serial">The keys of the runs in which the actors ran one at a time.</param>
internal sealed class ExpirationCheck(IReadOnlyCollection<KeyRecord> serial)
{
    private readonly ILookup<string, KeyRecord> _byName = serial.ToLookup(key => key.Name, StringComparer.Ordinal);

    private enum Expectation
    {
        Unknown,
        Expires,
        Stays,

        /// <summary>The key never has an expiration, but the actors delete it.</summary>
        IsDeleted,
    }

    /// <summary>Returns a description of a key that should have an expiration, or null if there is none.</summary>
    public string? FindProblem(IReadOnlyCollection<KeyRecord> run)
    {
        static string Show(KeyRecord key) => Text.Shorten(key.Name, 2 * Text.MaxLength);
        var left = ListPermanent(run);
        return left.Find(key => GetExpectation(key, run) == Expectation.Expires) is { } lost
                ? $"The key '{Show(lost)}' was left without an expiration. It has one unless a fault or another actor interferes. "
                    + "Set a key and its expiration in one command, transaction, or script. If a library is the cause and you accept "
                    + "that, set ExplorerOptions.CheckExpirations to false."
            : left.Find(key => key.IsAwaited && GetExpectation(key, run) != Expectation.Stays) is { } stuck
                ? $"An actor keeps waiting for the key '{Show(stuck)}', which was left behind and never expires. Give it an expiration."
            : null;
    }

    /// <summary>Returns the keys without an expiration that have no counterpart in the serial runs.</summary>
    public IEnumerable<KeyRecord> ListUnknown(IReadOnlyCollection<KeyRecord> run) =>
        ListPermanent(run).Where(key => GetExpectation(key, run) == Expectation.Unknown);

    /// <summary>Returns the keys that had an expiration in a run and then lost it, other than through <c>PERSIST</c>.</summary>
    public static IEnumerable<KeyRecord> ListOverwritten(IReadOnlyCollection<KeyRecord> run) =>
        ListPermanent(run).Where(key => key.HadExpiration);

    private static List<KeyRecord> ListPermanent(IReadOnlyCollection<KeyRecord> run) =>
        [.. run.Where(key => key is { IsPermanent: true, IsMeantToStay: false }).OrderBy(key => key.Name, StringComparer.Ordinal)];

    private static Expectation? Summarize(List<KeyRecord> keys) => !keys.Exists(key => key.HasExisted) ? null
        : keys.Exists(key => key.IsPermanent || key.IsMeantToStay) ? Expectation.Stays
        : keys.Exists(key => key.HadExpiration) ? Expectation.Expires
        : Expectation.IsDeleted;

    /// <summary>Finds a key's counterparts by its name, then by the steps that used it, and finally by the pattern of its name.</summary>
    private Expectation GetExpectation(KeyRecord key, IReadOnlyCollection<KeyRecord> run)
    {
        if (Summarize([.. _byName[key.Name]]) is { } named)
        {
            return named;
        }

        // A name that also appears in this run belongs to another key.
        var names = run.Select(other => other.Name).ToHashSet(StringComparer.Ordinal);
        var renamed = serial.Where(other => !names.Contains(other.Name)).ToList();
        return Summarize(renamed.FindAll(other => other.Steps.Overlaps(key.Steps)))
            ?? (key.IsMeantToExpire ? Expectation.Expires : Summarize(renamed.FindAll(other => other.Pattern == key.Pattern)))
            ?? Expectation.Unknown;
    }
}
