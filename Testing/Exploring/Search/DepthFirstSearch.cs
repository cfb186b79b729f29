namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Enumerates the runs of a scenario. Each run repeats the start of the previous one, and then takes another step.</summary>
/// <remarks>
/// The search uses sleep sets. After a step has been explored, it stays asleep in the following branches until a step conflicts with it.
/// Taking it any earlier would only swap independent steps of a run that has been tried.
/// </remarks>
/// <param name="reduces">Whether to skip equivalent runs.</param>
internal sealed class DepthFirstSearch(bool reduces = true) : ISchedule
{
    private readonly List<Node> _path = [];
    private readonly NameHistory _names = new();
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

    public Choice ChooseFault(IReadOnlyList<Choice> faults)
    {
        var node = _path[_step];
        if (node.Choice == Choice.WithUnknownFault(node.Choice.Actor))
        {
            _hasLeftPath = !node.TryExpand(faults);
        }
        else if (!faults.Contains(node.Choice))
        {
            Diverge($"the step {node.Choice} was no longer possible");
        }

        return IsOnPath ? node.Choice : new(node.Choice.Actor);
    }

    public void Record(Footprint footprint)
    {
        _names.Add(_run, footprint, IsOnPath ? _path[_step].Footprint : null);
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
        var where = _step == 0 ? "At the start" : $"After {string.Join('.', _path.Take(_step).Select(node => node.Choice))}";
        (Divergence, _hasLeftPath) = (Divergence ?? $"{where}, {difference}.", true);
        _path.RemoveRange(_step + 1, _path.Count - _step - 1);
        _path[_step].Footprint = new(string.Empty) { IsGlobal = true };
    }

    /// <summary>Returns the steps that stay asleep after a node's current step.</summary>
    private Dictionary<Choice, Footprint> GetSleeping(Node parent) => parent.Tried
        .Where(tried => tried.Key.Actor != parent.Choice.Actor && tried.Value.CanSwapWith(parent.Footprint!, _names.MayBeSame))
        .ToDictionary();

    /// <summary>Represents a point in a run at which a step is chosen.</summary>
    /// <param name="offers">The possible steps.</param>
    /// <param name="tried">The steps that don't need to be taken, because they're asleep or have been explored.</param>
    private sealed class Node(IReadOnlyList<Choice> offers, Dictionary<Choice, Footprint> tried)
    {
        private IReadOnlyList<Choice> _candidates = [.. offers];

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

            return TryChoose(_candidates);
        }

        /// <summary>Replaces the current placeholder with its faults. Returns false if the actor has no step left to try.</summary>
        public bool TryExpand(IReadOnlyList<Choice> faults)
        {
            _candidates = [.. _candidates.SelectMany(candidate => candidate == Choice ? faults : [candidate])];
            return TryChoose([.. faults, new(Choice.Actor)]);
        }

        private bool TryChoose(IReadOnlyList<Choice> choices)
        {
            Choice = choices.FirstOrDefault(choice => !tried.ContainsKey(choice), Choice);
            return choices.Any(choice => !tried.ContainsKey(choice));
        }
    }
}
