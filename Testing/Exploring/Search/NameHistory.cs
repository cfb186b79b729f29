namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Tracks the names of state across runs, to recognize a key whose name contains a random ID or the time.</summary>
internal sealed class NameHistory
{
    /// <summary>The maximum number of names that are remembered. Further names are treated as if they changed in each run.</summary>
    private const int MaxNames = 100_000;

    private readonly Dictionary<string, (int FirstRun, int LastRun)> _lifetimes = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changing = new(StringComparer.Ordinal);

    /// <summary>Records the names that a step used.</summary>
    /// <param name="run">The number of the run.</param>
    /// <param name="footprint">The footprint of the step.</param>
    /// <param name="earlier">The footprint of the same step in the previous run, or null if the step is new.</param>
    public void Add(int run, Footprint footprint, Footprint? earlier)
    {
        foreach (var name in footprint.Used.Where(name => _lifetimes.Count < MaxNames || _lifetimes.ContainsKey(name)))
        {
            _lifetimes[name] = (_lifetimes.TryGetValue(name, out var known) ? known.FirstRun : run, run);
        }

        if (earlier is not null && !footprint.Used.SequenceEqual(earlier.Used))
        {
            _changing.UnionWith(
                footprint.Used.Except(earlier.Used).Concat(earlier.Used.Except(footprint.Used)).Where(_lifetimes.ContainsKey));
        }
    }

    /// <summary>Determines whether two names from different runs may refer to the same state.</summary>
    public bool MayBeSame(string first, string second) =>
        first == second || (MayChange(first) && MayChange(second)) || Replaces(first, second) || Replaces(second, first);

    private bool MayChange(string name) =>
        !_lifetimes.TryGetValue(name, out var runs) || runs.FirstRun == runs.LastRun || _changing.Contains(name);

    /// <summary>Determines whether a name appeared after a similar one had disappeared, as happens when a time window ends.</summary>
    private bool Replaces(string newer, string older) =>
        _lifetimes.GetValueOrDefault(newer).FirstRun > _lifetimes.GetValueOrDefault(older).LastRun
        && Text.GetPattern(newer) == Text.GetPattern(older);
}
