namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Enumerates the runs of a scenario. Each run repeats the start of the previous one, and then takes another step.</summary>
/// <remarks>
/// The search uses sleep sets. After a step has been explored, it stays asleep in the following branches until a step conflicts with it.
/// Taking it any earlier would only swap independent steps of a run that has been tried.
/// </remarks>
/// <param name="reduces">Whether to skip equivalent runs.</param>
internal sealed class DepthFirstSearch(bool reduces = true) : ISchedule
{
    /// <summary>The maximum number of names that are remembered. Further names are treated as if they changed in each run.</summary>
    private const int MaxNames = 100_000;

    private const int SeveralRuns = -1;

    private readonly List<Node> _path = [];

    /// <summary>Maps each name to the run in which it appeared, or to <see cref="SeveralRuns"/>.</summary>
    private readonly Dictionary<string, int> _runsByName = new(StringComparer.Ordinal);
    private int _run;
    private int _step;

    /// <summary>Whether the current run has diverged or is equivalent to an earlier run. Its remaining steps aren't recorded.</summary>
    private bool _hasLeftPath;

    public string? Divergence { get; private set; }

    private bool IsOnPath => !_hasLeftPath;

    public Choice Choose(IReadOnlyList<Choice> offers)
    {
        if (IsOnPath && _step == _path.Count)
        {
            var node = new Node(offers, reduces && _path is [.., var parent] ? GetSleeping(parent) : []);
            _hasLeftPath = !node.TryAdvance();
            _path.AddRange(_hasLeftPath ? [] : [node]);
        }
        else if (IsOnPath && !offers.SequenceEqual(_path[_step].Offers))
        {
            Diverge($"the steps {string.Join(", ", offers)} were possible instead of {string.Join(", ", _path[_step].Offers)}");
        }

        return IsOnPath ? _path[_step].Choice : offers.First(offer => !offer.IsFault);
    }

    public void Record(Footprint footprint)
    {
        foreach (var name in footprint.Used.Where(name => _runsByName.Count < MaxNames || _runsByName.ContainsKey(name)))
        {
            _runsByName[name] = _runsByName.GetValueOrDefault(name, _run) == _run ? _run : SeveralRuns;
        }

        if (IsOnPath && _path[_step] is { Footprint: { } earlier } node && earlier.Name != footprint.Name)
        {
            Diverge($"{Choice.GetActorName(node.Choice.Actor)} sent {footprint.Name} instead of {earlier.Name}");
        }
        else if (IsOnPath)
        {
            _path[_step++].Footprint = footprint;
        }
    }

    /// <summary>Ends a run, and prepares the next. Returns false if there is none.</summary>
    public bool MoveNext()
    {
        if (IsOnPath && _step < _path.Count)
        {
            Diverge($"the actors had finished instead of taking the step {_path[_step].Choice}");
        }

        (_run, _step, _hasLeftPath) = (_run + 1, 0, false);
        while (_path is [.., var last] && !last.TryAdvance())
        {
            _path.RemoveAt(_path.Count - 1);
        }

        return _path.Count > 0;
    }

    /// <summary>Records a divergence, and skips the runs below the current step so that the search can continue.</summary>
    private void Diverge(string difference)
    {
        var where = _step == 0 ? "At the start" : $"After {Choice.Format(_path.Take(_step).Select(node => node.Choice))}";
        (Divergence, _hasLeftPath) = (Divergence ?? $"{where}, {difference}.", true);
        _path.RemoveRange(_step + 1, _path.Count - _step - 1);
        _path[_step].Footprint = new(string.Empty) { IsGlobal = true };
    }

    /// <summary>Returns the steps that stay asleep after a node's current step.</summary>
    private Dictionary<Choice, Footprint> GetSleeping(Node parent) => parent.Tried
        .Where(tried => tried.Key.Actor != parent.Choice.Actor && !tried.Value.ConflictsWith(parent.Footprint!, MayBeSame))
        .ToDictionary();

    /// <summary>
    /// Determines whether two names may refer to the same state. A name that appears in only one run may be random, such as a key that
    /// contains a GUID.
    /// </summary>
    private bool MayBeSame(string first, string second) =>
        first == second || (_runsByName.GetValueOrDefault(first) != SeveralRuns && _runsByName.GetValueOrDefault(second) != SeveralRuns);

    /// <summary>Represents a point in a run at which a step is chosen.</summary>
    /// <param name="offers">The possible steps.</param>
    /// <param name="tried">The steps that don't need to be taken, because they're asleep or have been explored.</param>
    private sealed class Node(IReadOnlyList<Choice> offers, Dictionary<Choice, Footprint> tried)
    {
        public IReadOnlyList<Choice> Offers => offers;

        public Dictionary<Choice, Footprint> Tried => tried;

        public Choice Choice { get; private set; }

        /// <summary>Gets or sets the footprint of the current choice, or null if it hasn't been executed yet.</summary>
        public Footprint? Footprint { get; set; }

        public bool TryAdvance()
        {
            if (Footprint is not null)
            {
                (tried[Choice], Footprint) = (Footprint, null);
            }

            Choice = offers.FirstOrDefault(offer => !tried.ContainsKey(offer), Choice);
            return offers.Any(offer => !tried.ContainsKey(offer));
        }
    }
}
