using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Executes the steps of a run's actors in the order that a schedule chooses.</summary>
internal sealed class Race(IReadOnlyList<Actor> actors, RunContext context)
{
    /// <summary>The maximum number of steps in a run.</summary>
    public const int MaxSteps = 500;

    private readonly Turns _turns = new(actors, context);
    private readonly KeyRecorder? _keys = context.Options.CheckExpirations ? new(context.Server) : null;
    private ExplorerFaults _faults;

    public IReadOnlyList<Actor> Actors => actors;

    public List<Step> Steps { get; } = [];

    /// <summary>Gets the actors that didn't finish although they didn't crash.</summary>
    public IReadOnlyList<Actor> Hung { get; private set; } = [];

    public IReadOnlyCollection<KeyRecord> Keys => _keys?.Keys ?? [];

    public bool HasFault => _faults != ExplorerFaults.None;

    public bool IsTooLong => Steps.Count >= MaxSteps;

    /// <summary>Gets the fastest pace that waits long enough for the background work of the steps.</summary>
    public Pace NeededPace => _turns.NeededPace;

    /// <summary>Gets the mode that the actors need. Its pace is that of the run.</summary>
    /// <remarks>Until a shared connection is gated, actors hold each other up on it, so their waits aren't meaningful.</remarks>
    public Mode NeededMode => !context.Mode.Sharing.HasFlag(Sharing.Connection) && context.Proxy.Clients.Exists(client => client.IsShared)
        ? context.Mode with { Sharing = context.Mode.Sharing | Sharing.Connection }
        : context.Mode with
        {
            Sharing = context.Mode.Sharing | (_turns.HasLock ? Sharing.Lock : Sharing.None),
            HasWaits = context.Mode.HasWaits || _turns.HasWaits,
            HasDelays = context.Mode.HasDelays || context.Gaps.Any(gap => gap.Kind == GapKind.RealDelay),
        };

    /// <summary>Runs the race until every actor has finished or can't continue.</summary>
    /// <param name="schedule">Chooses the steps.</param>
    /// <param name="maxFaults">The maximum number of faults.</param>
    public void Run(ISchedule schedule, int maxFaults)
    {
        _keys?.Start();
        foreach (var actor in context.Mode.Sharing.HasFlag(Sharing.Lock) ? [] : actors)
        {
            _turns.Take(actor, () => new(actor.Index));
        }

        for (var standstill = new Standstill(actors, _turns, context); !IsTooLong;)
        {
            if (_turns.ListReady() is { Count: > 0 } ready)
            {
                TakeStep(ready, schedule, maxFaults - Steps.Count(step => step.Choice.IsFault));
            }
            else if (!standstill.TryResolve(_faults))
            {
                break;
            }
        }

        Hung = [.. actors.Where(actor => !actor.IsOver)];
        context.AddGaps(GapKind.AbandonedActor, Hung);
        context.AddGaps(GapKind.PendingTimer, actors.Where(actor => !actor.IsStopped && context.Proxy.Clock.HasDelay(actor)));
        var hasOtherDelay = context.Proxy.Clock.Timers.Exists(timer => timer is { Owner: null, IsTimeout: false });
        context.AddGaps(GapKind.BackgroundTimer, hasOtherDelay ? actors : []);
        Hung.ToList().ForEach(actor => _turns.Stepper.Crash(actor, new(string.Empty)));
        _keys?.End(awaited: Hung.SelectMany(actor => _turns.Polling.GetKeys(actor.Index)));
    }

    /// <summary>Returns a hash of the commands that an actor has sent, and of whether each changed anything.</summary>
    public int GetBehavior(Actor actor) => Steps.Where(step => step.Choice.Actor == actor.Index).Aggregate(
        actor.Index, (hash, step) => HashCode.Combine(hash, step.Footprint.Name, step.Footprint.Writes.Count > 0));

    private void TakeStep(List<Actor> ready, ISchedule schedule, int remainingFaults)
    {
        IEnumerable<Choice> ListFaults(Actor actor) => remainingFaults <= 0 || actor.IsHandler ? []
            : _turns.IsGated(actor) ? [Choice.WithUnknownFault(actor.Index)]
            : _turns.Stepper.GetFaults(actor);

        // Faults come first, so that each is tried at the earliest of its equivalent positions.
        var choice = schedule.Choose([.. ready.SelectMany(ListFaults), .. ready.Select(actor => new Choice(actor.Index))]);
        context.AddGaps(GapKind.Polling, actors.Where(actor => !ready.Contains(actor) && _turns.CanStep(actor)));
        var chosen = ready.First(actor => actor.Index == choice.Actor);
        var needsCommand = choice.IsFault && _turns.IsGated(chosen);
        var canFailOver = remainingFaults > (choice.IsFault && !needsCommand ? 1 : 0)
            && context.Options.Faults.HasFlag(ExplorerFaults.LossyFailover);
        Choice? Choose() => needsCommand ? schedule.ChooseFault([.. _turns.Stepper.GetFaults(chosen)]) : choice;
        var step = _turns.Take(chosen, Choose, canFailOver ? Steps.Count + 1 : null)!;
        Steps.Add(step);
        _faults |= step.Choice.Fault;
        _keys?.Add(step);
        schedule.Record(step.Footprint);
    }
}
