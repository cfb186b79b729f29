using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Tracks the coverage of a search, which determines whether a search without failures passes or is inconclusive.</summary>
internal sealed class Coverage
{
    /// <summary>The maximum number of actors or keys that are remembered for one kind of gap.</summary>
    private const int MaxSubjects = 1000;

    /// <summary>The gaps that a search can pass with. All others make it inconclusive.</summary>
    private static readonly GapKind[] WarningGaps =
    [
        GapKind.RemovedTtl, GapKind.ExpirationOff, GapKind.LongTtl, GapKind.UnknownKey, GapKind.Polling, GapKind.PendingTimer,
        GapKind.BackgroundTimer, GapKind.Timeout,
    ];

    private readonly Dictionary<GapKind, (SortedSet<string> Subjects, ReplayToken Example)> _gaps = [];
    private readonly SortedSet<string> _actors = new(StringComparer.Ordinal);
    private readonly HashSet<string> _interacting = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _thrown = new(StringComparer.Ordinal);
    private readonly HashSet<string> _succeeded = new(StringComparer.Ordinal);
    private int _unchecked;
    private bool _hasInvariants;
    private bool _hasAbandonedWork;

    public Coverage(IEnumerable<Run> runs) => runs.ToList().ForEach(Add);

    public int Runs { get; private set; }

    /// <summary>Gets a value indicating whether the actors wait for each other in memory, so that no order is skipped.</summary>
    public bool HasLock { get; private set; }

    public bool HasRealDelays { get; private set; }

    public bool HasLongRun { get; private set; }

    /// <summary>Gets a description of the real delays that the search couldn't control, or null if there are none.</summary>
    public string? TimingObstacle => Describe(GapKind.RealDelay) ?? Describe(GapKind.DelayedWork);

    /// <summary>Gets any other reason that the search can't pass although no run failed, or null if there is none.</summary>
    public (ExplorationOutcome Outcome, string Text)? Obstacle =>
        HasLongRun ? (ExplorationOutcome.Incomplete,
            $"A run exceeded {Race.MaxSteps} steps. Make the actors do less, or bound their loops.")
        : (Describe(GapKind.AbandonedActor) ?? Describe(GapKind.SkippedPolls) ?? Describe(GapKind.SetupTimer)
            ?? Describe(GapKind.PollingRivals)) is { } skipped ? (ExplorationOutcome.Incomplete, skipped)
        : _thrown.FirstOrDefault(thrown => !_succeeded.Contains(thrown.Key)) is { Key: { } actor, Value: var exception }
            ? (ExplorationOutcome.Incomplete, $"Actor {actor} never succeeded. Without a fault, it threw {exception}")
        : Describe(GapKind.FixedOrder) is { } order ? (ExplorationOutcome.SharedConnection, order)
        : _actors.Except(_interacting).ToArray() is [_, ..] isolated ? (ExplorationOutcome.NoSharedState,
            $"{GapText.ListActors(isolated)} used no {(_actors.Count == 1 ? "key" : "key that another actor used")}. Check that the actors "
            + $"use the run's connections, and declare state outside Redis with {nameof(ExplorerRun.AccessAsync)}.")
        : null;

    public IReadOnlyList<string> ListWarnings() =>
    [
        .. When(_unchecked > 0, $"In {_unchecked:N0} of the runs, a fault made an actor fail, so any code after RaceAsync didn't run. "
            + (_hasInvariants ? "The invariants were still checked." : "To check those runs, use run.AddInvariant or TryRaceAsync.")),
        .. _thrown.Select(thrown => $"In a run without a fault, actor {thrown.Key} threw {thrown.Value}"),
        .. WarningGaps.Select(Describe).OfType<string>(),
        .. When(_hasAbandonedWork, "The explorer stopped waiting for some tasks on the thread pool, so it may have missed their commands."),
    ];

    public void Add(Run run)
    {
        Runs++;
        _unchecked += run.IsUnchecked ? 1 : 0;
        HasLock |= run.Mode.Sharing.HasFlag(Sharing.Lock);
        _hasInvariants |= run.HasInvariants;
        _hasAbandonedWork |= run.HasAbandonedWork;
        if (run.Race is not { } race)
        {
            return;
        }

        HasRealDelays |= run.Mode.HasDelays || race.Actors.Any(actor => actor.RealTimers.HasWaited);
        HasLongRun |= race.IsTooLong;
        foreach (var (kind, subject) in run.Gaps)
        {
            var (subjects, _) = _gaps.TryGetValue(kind, out var known) ? known : _gaps[kind] = (new(StringComparer.Ordinal), run.Token);
            subjects.UnionWith(subjects.Count < MaxSubjects && !subjects.Contains(subject) ? [subject] : []);
        }

        foreach (var (actor, result) in race.HasFault ? [] : race.Actors.Zip(run.Results))
        {
            _ = result.Exception is null
                ? _succeeded.Add(actor.Name)
                : _thrown.TryAdd(actor.Name, new Failure(string.Empty, result.Exception).Summary);
        }

        _actors.UnionWith(race.Actors.Select(actor => actor.Name));
        var steps = race.HasFault || _interacting.IsSupersetOf(_actors)
            ? []
            : race.Steps.FindAll(step => step.Request is not null || step.IsAccess);
        foreach (var step in steps)
        {
            if (_actors.Count == 1 || HasLock
                || steps.Exists(other => other.Choice.Actor != step.Choice.Actor && other.Footprint.Overlaps(step.Footprint)))
            {
                _interacting.Add(Choice.GetActorName(step.Choice.Actor));
            }
        }
    }

    private static string[] When(bool condition, string text) => condition ? [text] : [];

    private string? Describe(GapKind kind) =>
        _gaps.TryGetValue(kind, out var gap) ? GapText.Describe(kind, gap.Subjects, gap.Example) : null;
}
