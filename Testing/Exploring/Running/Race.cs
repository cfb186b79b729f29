using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Executes the steps of a run's actors in the order that a schedule chooses.</summary>
internal sealed class Race(IReadOnlyList<Actor> actors, SteppedServer server, Proxy proxy, Waiter waiter, ExplorerOptions options)
{
    /// <summary>The maximum number of steps in a run.</summary>
    public const int MaxSteps = 500;

    /// <summary>The number of times that the clock jumps to the timeout of a blocking command before the actors count as hung.</summary>
    private const int MaxTimeouts = 3;

    /// <summary>The time for which actors may poll after a fault. What they're waiting for may never happen.</summary>
    private static readonly TimeSpan PollingAfterFault = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The time that a new connection is held back, so that an actor always sees the reset before its client reconnects.
    /// </summary>
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(50);

    private readonly Stepper _stepper = new(server, proxy, options);
    private readonly PollingDetector _polling = new();
    private int _faults;
    private int _timeouts;

    public IReadOnlyList<Actor> Actors => actors;

    public List<Step> Steps { get; } = [];

    /// <summary>Gets the actors that didn't finish although they didn't crash.</summary>
    public IReadOnlyList<Actor> Hung { get; private set; } = [];

    public Expirations Expirations { get; private set; } = new();

    public bool HasFault => _faults > 0;

    /// <summary>Gets a value indicating whether an actor has blocked the thread that it started on.</summary>
    public bool HasSynchronousActor { get; private set; }

    /// <summary>Gets a value indicating whether an actor has taken a step after it had finished.</summary>
    public bool HasBackgroundStep { get; private set; }

    /// <summary>Gets a value indicating whether one of several polling actors continued although no data had changed.</summary>
    public bool HasSkippedOrders { get; private set; }

    /// <summary>Gets a value indicating whether a message handler sent a command after the step at which it was expected.</summary>
    public bool HasLateHandler { get; private set; }

    public bool IsTooLong => Steps.Count >= MaxSteps;

    /// <summary>Gets the actors that had to wait because they were polling.</summary>
    public HashSet<Actor> Pollers { get; } = [];

    /// <summary>Gets the actors that were skipped because they were waiting for something other than Redis.</summary>
    public HashSet<Actor> Stalled { get; } = [];

    private IEnumerable<Actor> WithHandlers => actors.Concat(proxy.Clients.Select(client => client.Handlers).OfType<Actor>());

    /// <summary>Runs the race until every actor has finished or can't continue.</summary>
    /// <param name="schedule">Chooses the steps.</param>
    /// <param name="maxFaults">The maximum number of faults.</param>
    /// <param name="needsThreads">Whether each actor starts on a new thread.</param>
    public void Run(ISchedule schedule, int maxFaults, bool needsThreads)
    {
        var before = options.CheckExpirations ? server.ListKeys() : [];
        foreach (var actor in actors)
        {
            proxy.Resumed = actor;
            actor.Start(needsThreads);
            waiter.Settle([.. actors.Take(actor.Index + 1)], mayHaveBackgroundWork: false);
        }

        while (!IsTooLong && (ListReady() is { Count: > 0 } || WaitForProgress()))
        {
            if (ListReady() is { Count: > 0 } ready)
            {
                // Faults come first, so that each is tried at the earliest of its equivalent positions.
                var faults = _faults < maxFaults ? ready.SelectMany(_stepper.GetFaults) : [];
                var choice = schedule.Choose([.. faults, .. ready.Select(actor => new Choice(actor.Index))]);
                Stalled.UnionWith(actors.Where(actor => actor.IsStalled && !actor.IsOver));
                Pollers.UnionWith(actors.Where(_stepper.CanStep).Except(ready));
                _faults += choice.IsFault ? 1 : 0;
                Steps.Add(Take(choice, canFailOver: _faults < maxFaults && options.Faults.HasFlag(ExplorerFaults.Failover)));
                schedule.Record(Steps[^1].Footprint);
            }
        }

        Hung = [.. actors.Where(actor => !actor.IsOver)];
        var awaited = Hung.Select(_stepper.FindConnection).SelectMany(one => one?.Next!.GetKeys(one.Database) ?? []).ToArray();
        Hung.ToList().ForEach(actor => _stepper.Crash(actor, new(string.Empty)));
        var after = options.CheckExpirations ? server.ListKeys() : [];
        static string[] GetNames(IEnumerable<Key> keys) => [.. keys.Select(key => $"{key}")];
        Expirations = new()
        {
            Expiring = GetNames(before.Concat(after).Where(key => key.Value > 0).Select(key => key.Key).Concat(_stepper.Expiring)),
            MeantToStay = GetNames(before.Where(key => key.Value == 0).Select(key => key.Key).Concat(_stepper.Persisted)),
            Permanent = GetNames(after.Where(key => key.Value == 0).Select(key => key.Key)),
            Awaited = GetNames(awaited),
        };
    }

    /// <summary>Returns a hash of the commands that an actor has sent, and of whether each changed anything.</summary>
    public int GetBehavior(Actor actor) => Steps.Where(step => step.Choice.Actor == actor.Index).Aggregate(
        actor.Index, (hash, step) => HashCode.Combine(hash, step.Footprint.Name, step.Footprint.Writes.Count > 0));

    private List<Actor> ListReady() => [.. WithHandlers.Where(actor => _stepper.CanStep(actor) && !IsPolling(actor))];

    private bool IsPolling(Actor actor) =>
        Steps.Count >= PollingDetector.MaxAttempts && _stepper.FindConnection(actor) is { Next: { } next }
        && _polling.IsPolling(actor.Index, next.Signature);

    private Step Take(Choice choice, bool canFailOver)
    {
        var actor = WithHandlers.First(one => one.Index == choice.Actor);
        var wasFinished = actor.IsFinished;
        Actor[] waiting = [.. WithHandlers.Where(other => other.IsHandler && _stepper.CanStep(other)), actor];
        var isConcurrent = waiter.CountWaiting(actor) > 1;
        var (signals, client) = (proxy.Signals, _stepper.FindConnection(actor)?.Client);
        HasSynchronousActor |= !actor.HasReturnedTask;
        HasBackgroundStep |= wasFinished;
        var step = _stepper.Perform(actor, choice, Steps.Count + 1, canFailOver);
        _polling.Record(actor.Index, step is { Footprint.Writes.Count: 0, Request: { } request } ? request.Signature : "", step.Footprint);
        if (choice.Fault is ExplorerFaults.DropRequest or ExplorerFaults.DropReply && client!.CanFlush)
        {
            // Skip the reconnection if the actor has finished. The client is served again if the scenario uses it.
            proxy.Listen(client, isListening: false);
            actor.IsWatched = true;
            waiter.Until(() => (actor.IsFinished || signals != proxy.Signals) && !actor.IsRunning, ReconnectDelay);
            actor.IsWatched = false;
            proxy.Listen(client, isListening: !actor.IsFinished || client.Users.Count > 1 || client.Channels.Count > 0);
        }
        else if (choice.Fault == ExplorerFaults.Crash && step.Request is null)
        {
            // Let the actor complete the access. It's never scheduled again after its next command or access.
            waiter.Until(() => waiter.IsWaiting(actor), options.HangTimeout);
        }

        proxy.ServeUnheld();
        waiter.Settle(actors, mayHaveBackgroundWork: ((wasFinished || isConcurrent) && !actor.IsStopped) || step.Footprint.IsGlobal);

        // Only the delivery of a message starts a handler, so one that appears after any other step was late.
        HasLateHandler |= !step.Footprint.IsGlobal && WithHandlers.Except(waiting).Any(other => other.IsHandler && _stepper.CanStep(other));
        return step;
    }

    /// <summary>Waits until a step becomes possible. Returns false if the race has ended.</summary>
    private bool WaitForProgress()
    {
        // Further attempts of a polling actor aren't steps. Their number depends on the actor's own timeout.
        var (start, serverStart) = (TimeProvider.System.GetTimestamp(), server.Now);
        var limit = HasFault && !actors.Any(actor => actor.IsStalled && !actor.IsOver) ? PollingAfterFault : options.HangTimeout;
        bool CanContinue() => actors.Any(_stepper.CanStep) || actors.Any(actor => actor.IsStalled && waiter.IsWaiting(actor));
        while (!actors.All(actor => actor.IsOver) && TimeProvider.System.GetElapsedTime(start) < limit
            && waiter.Until(CanContinue, actors.Any(actor => actor.IsStalled && !actor.IsOver) ? options.HangTimeout : TimeSpan.Zero))
        {
            // Advance the server's clock in real time, because an actor may be waiting for a key to expire.
            var expired = new Footprint(string.Empty);
            server.AdvanceTo(serverStart + (long)TimeProvider.System.GetElapsedTime(start).TotalMilliseconds, expired);
            _polling.Record(actor: -1, string.Empty, expired);
            waiter.Settle(actors, mayHaveBackgroundWork: false);
            foreach (var actor in actors.Where(actor => ListReady().Count == 0 && _stepper.CanStep(actor)))
            {
                var hasRival = actors.Count(_stepper.CanStep) > 1;
                Take(new(actor.Index), canFailOver: false);
                HasSkippedOrders |= hasRival && !HasFault && ListReady().Contains(actor);
            }

            if (ListReady().Count > 0)
            {
                return true;
            }
        }

        if (actors.All(actor => actor.IsOver) || server.NextTimeout is not { } timeout || _timeouts++ == MaxTimeouts)
        {
            return false;
        }

        server.AdvanceTo(timeout + 1);
        proxy.ServeUnheld();
        waiter.Settle(actors, mayHaveBackgroundWork: true);
        return true;
    }
}
