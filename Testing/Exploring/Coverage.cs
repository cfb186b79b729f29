using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Tracks the coverage of a search, which determines whether a search without failures passes or is inconclusive.</summary>
internal sealed class Coverage(Pace pace)
{
    private readonly SortedSet<string> _actors = new(StringComparer.Ordinal);
    private readonly HashSet<string> _interacting = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _sharing = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _pollers = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _stalled = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _thrown = new(StringComparer.Ordinal);
    private readonly HashSet<string> _succeeded = new(StringComparer.Ordinal);
    private int _unchecked;
    private bool _hasSkippedOrders;
    private string? _hang;

    public int Runs { get; private set; }

    public bool HasLongRun { get; private set; }

    /// <summary>Gets the reason that the search can't pass although no run failed, or null if there is none.</summary>
    public (ExplorationOutcome Outcome, string Text)? Obstacle =>
        HasLongRun ? (ExplorationOutcome.Incomplete,
            $"A run exceeded {Race.MaxSteps} steps. Make the actors do less, or bound their loops.")
        : _hasSkippedOrders ? (ExplorationOutcome.Incomplete,
            $"Several actors repeated a command more than {PollingDetector.MaxAttempts} times, so some orders were skipped.")
        : _thrown.FirstOrDefault(thrown => !_succeeded.Contains(thrown.Key)) is { Key: { } actor, Value: var exception }
            ? (ExplorationOutcome.Incomplete, $"Actor {actor} never succeeded. Without a fault, it threw {exception}")
        : _sharing.Count > 0 ? (ExplorationOutcome.SharedConnection,
            $"{List(_sharing)} used the same connection, so their commands couldn't be reordered. "
            + $"Call {nameof(ExplorerRun.ConnectAsync)} or {nameof(ExplorerRun.CreateConnectionString)} once for each actor.")
        : _actors.Except(_interacting).ToArray() is [_, ..] isolated ? (ExplorationOutcome.NoSharedState,
            $"{List(isolated)} used no {(_actors.Count == 1 ? "key" : "key that another actor used")}. Check that the actors use the run's "
            + $"connections, and declare state outside Redis with {nameof(ExplorerRun.AccessAsync)}.")
        : null;

    public IReadOnlyList<string> Warnings =>
    [
        .. When(_unchecked > 0, $"In {_unchecked} of the runs, a fault made an actor fail, so the code after "
            + $"{nameof(ExplorerRun.RaceAsync)} didn't run. To check those runs, use {nameof(ExplorerRun.TryRaceAsync)}."),
        .. _thrown.Select(thrown => $"In a run without a fault, actor {thrown.Key} threw {thrown.Value}"),
        .. When(_hang is not null, _hang!),
        .. When(_pollers.Count > 0, $"{List(_pollers)} polled Redis. "
            + $"After {PollingDetector.MaxAttempts} identical attempts, other actors went first."),
        .. When(pace.Quiet >= Pace.Slow.Quiet, "The search was slow, because it had to wait for background work after each step."),
        .. When(_stalled.Count > 0, $"{List(_stalled)} waited for something other than a reply, such as a timer. Other actors went first."),
    ];

    public void Add(Run run)
    {
        Runs++;
        _unchecked += run.IsUnchecked ? 1 : 0;
        _sharing.UnionWith(run.Sharing.Select(actor => actor.Name));
        if (run.Race is not { } race)
        {
            return;
        }

        HasLongRun |= race.IsTooLong;
        _hasSkippedOrders |= race.HasSkippedOrders;
        _hang ??= race.Hung is [var hung, ..]
            ? $"Actor {hung.Name} didn't finish after a fault, as in the run {Choice.Format(race.Steps.Select(one => one.Choice))}."
            : null;
        foreach (var (actor, result) in race.HasFault ? [] : race.Actors.Zip(run.Results))
        {
            _ = result.Exception is null
                ? _succeeded.Add(actor.Name)
                : _thrown.TryAdd(actor.Name, new Failure(string.Empty, result.Exception).Summary);
        }

        _actors.UnionWith(race.Actors.Select(actor => actor.Name));
        _pollers.UnionWith(race.Pollers.Select(actor => actor.Name));
        _stalled.UnionWith(race.Stalled.Select(actor => actor.Name));
        foreach (var step in race.HasFault || _interacting.IsSupersetOf(_actors) ? [] : race.Steps)
        {
            if (_actors.Count == 1
                || race.Steps.Exists(other => other.Choice.Actor != step.Choice.Actor && other.Footprint.Overlaps(step.Footprint)))
            {
                _interacting.Add(Choice.GetActorName(step.Choice.Actor));
            }
        }
    }

    private static string[] When(bool condition, string text) => condition ? [text] : [];

    private static string List(IReadOnlyCollection<string> actors) =>
        actors.Count == 1 ? $"Actor {actors.First()}" : $"Actors {string.Join(", ", actors.SkipLast(1))} and {actors.LastOrDefault()}";
}
