using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Determines which actors can take a step, performs a step, and waits for its effects.</summary>
internal sealed class Turns
{
    /// <summary>
    /// The time that a new connection is held back, so that an actor always sees the reset before its client reconnects.
    /// </summary>
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(50);

    private readonly IReadOnlyList<Actor> _actors;
    private readonly RunContext _context;
    private readonly Proxy _proxy;
    private readonly Waiter _waiter;
    private readonly SharedConnections? _shared;

    public Turns(IReadOnlyList<Actor> actors, RunContext context)
    {
        (_actors, _context, _proxy, _waiter) = (actors, context, context.Proxy, context.Waiter);
        _shared = context.Mode.Sharing.HasFlag(Sharing.Connection) ? new(actors, context) : null;
        Time = new(context);
        Stepper = new(context, (time, footprint) => Time.AdvanceTo(time, footprint, actors));
    }

    public Stepper Stepper { get; }

    public Timekeeper Time { get; }

    public PollingDetector Polling { get; } = new();

    /// <summary>Gets the fastest pace that waits long enough for the background work of the steps so far.</summary>
    public Pace NeededPace { get; private set; } = Pace.Fast;

    /// <summary>Gets a value indicating whether a step has resumed another actor that wasn't waiting for a reply.</summary>
    public bool HasWaits { get; private set; }

    /// <summary>Gets a value indicating whether a step has resumed another actor without sending it anything through Redis.</summary>
    public bool HasLock { get; private set; }

    public IEnumerable<Actor> WithHandlers => _actors.Concat(_proxy.Handlers);

    public bool CanStep(Actor actor) => !actor.IsStopped
        && (!actor.HasStarted || Stepper.CanStep(actor) || IsGated(actor) || Time.CanFire(actor, WithHandlers, IsPolling));

    /// <summary>Determines whether an actor's next step is a command that it hasn't been allowed to send yet.</summary>
    public bool IsGated(Actor actor) => _shared is not null && _proxy.FindConnection(actor) is null && _shared.CanRelease(actor);

    public bool IsPolling(Actor actor) => Polling.HasRepeats(actor.Index)
        && (_proxy.FindConnection(actor)?.Next is { } next
            ? Polling.IsPolling(actor.Index, next.Signature)
            : actor.Accesses.IsEmpty && Polling.IsPolling(actor.Index, next: null));

    public List<Actor> ListReady() => [.. WithHandlers.Where(actor => CanStep(actor) && !IsPolling(actor))];

    /// <summary>Performs an actor's next step, and waits until all actors are waiting again.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="choose">Returns the fault once the actor's command is known, or null to leave the command for a later step.</param>
    /// <param name="undoNumber">The number of the step if a failover can undo it; otherwise, null.</param>
    public Step? Take(Actor actor, Func<Choice?> choose, int? undoNumber = null)
    {
        var (timers, reads, isGated) = (_proxy.Clock.Timers, _proxy.Clock.Reads, IsGated(actor));
        var idle = _actors.Where(other => other != actor && other is { HasStarted: true, IsOver: false } && !HasRequest(other)).ToArray();
        var stalled = Array.FindAll(idle, other => other.IsStalled);
        var handlers = _proxy.Handlers.Where(HasRequest).ToArray();
        _context.History.HasSynchronousActor |= actor is { HasStarted: true, HasReturnedTask: false };
        var timeouts = actor.RealTimers.Timeouts;
        _proxy.Resumed = actor;
        if (isGated)
        {
            _shared!.Release(actor);
        }

        if (choose() is not { } choice)
        {
            _shared?.Free();
            return null;
        }

        NeededPace = actor.IsFinished ? NeededPace.OrSlower(Pace.Careful) : NeededPace;
        var isConcurrent = actor.IsFinished || _proxy.CountWaiting(actor) > 1 || (HasRequest(actor) && _proxy.Clock.HasDelay(actor))
            || _proxy.FindConnection(actor) is { Client.Calls.IsEmpty: false };
        var step = Perform(actor, choice, isGated, undoNumber);
        _proxy.ServeUnheld();

        // An actor with an earlier delay appears to be waiting, even if the step has resumed it.
        var hasEarlierDelay = timers.Exists(
            timer => timer is { Owner.IsStopped: false, IsTimeout: false } && _proxy.Clock.Timers.Contains(timer));
        _waiter.Settle(_actors, mayHaveBackgroundWork: (isConcurrent && !actor.IsStopped) || step.Footprint.IsGlobal || hasEarlierDelay);
        step.Footprint.OccupiesConnection = _shared?.Free() == true;
        step.Footprint.UsesClock |= reads != _proxy.Clock.Reads;
        Time.Record(actor, step);
        ObserveResumed(step, idle, stalled, handlers);
        if (timeouts != actor.RealTimers.Timeouts && _actors.Count > 1)
        {
            // The actor may have been waiting for another one, which had no turn before the timeout.
            HasWaits = true;
            _context.AddGaps(GapKind.RealDelay, [actor]);
        }

        return step;
    }

    /// <summary>Waits until all actors are waiting again, after something other than a step has resumed them.</summary>
    public void Settle(bool mayHaveBackgroundWork)
    {
        _proxy.ServeUnheld();
        _waiter.Settle(_actors, mayHaveBackgroundWork);
        _shared?.Free();
    }

    private bool HasRequest(Actor actor) => _proxy.CountWaiting(actor) > 0;

    private Step Perform(Actor actor, Choice choice, bool wasGated, int? undoNumber)
    {
        if (!actor.HasStarted)
        {
            actor.Start();
            return new(choice, new("(start)"), Site: null);
        }

        if (!Stepper.CanStep(actor))
        {
            var silent = wasGated ? new(choice, new("(call without data)"), Site: null) : Time.Fire(actor, WithHandlers);
            Polling.Invalidate(silent.Footprint);
            return silent;
        }

        var (signals, client) = (_proxy.Signals, _proxy.FindConnection(actor)?.Client);
        _context.AddGaps(GapKind.Timeout, _proxy.Clock.Timers.Exists(timer => timer.Owner == actor && timer.IsTimeout) ? [actor] : []);
        var step = Stepper.Perform(actor, choice, undoNumber);
        Polling.Record(actor.Index, step is { Footprint.Writes.Count: 0, Request: { } request } ? request.Signature : "", step.Footprint);
        if (choice.Fault is ExplorerFaults.DropRequest or ExplorerFaults.DropReply && client!.CanFlush)
        {
            Reconnect(actor, client, signals);
        }
        else if (choice.Fault == ExplorerFaults.Crash && step.IsAccess)
        {
            // Let the actor complete the access. It's never scheduled again after its next command or access.
            _waiter.WaitForPool();
            _waiter.Until(() => _waiter.IsWaiting(actor), _context.Mode.HasWaits ? _waiter.Stall : _context.Options.HangTimeout);
        }

        return step;
    }

    private void Reconnect(Actor actor, Client client, int signals)
    {
        _proxy.Listen(client, isListening: false);
        actor.IsWatched = true;
        bool HasSeenReset() => actor.IsFinished || signals != _proxy.Signals
            || (IsGated(actor) && !client.IsConnected && _proxy.Pool.IsIdle);
        _waiter.Until(() => HasSeenReset() && !actor.IsExecuting, ReconnectDelay);
        actor.IsWatched = false;

        // Skip the reconnection if no actor needs it. The client is served again if the scenario uses it.
        var isShared = (_shared is not null || client.Users.Count > 1) && _actors.Any(other => !other.IsOver || HasRequest(other));
        _proxy.Listen(client, isListening: !actor.IsFinished || isShared || client.Channels.Count > 0);
        if (_shared is not null ? isShared : _proxy.Clock.HasDelay(actor))
        {
            _waiter.Flush(client.Equals);
            _waiter.Until(() => client.IsConnected || client.IsWaiting, _context.Mode.Pace.Stall);
        }
    }

    /// <summary>Records what a step shows about the actors and handlers that it resumed.</summary>
    /// <param name="step">The step.</param>
    /// <param name="idle">The actors that had no command or access before the step.</param>
    /// <param name="stalled">The idle actors that had no virtual delay either.</param>
    /// <param name="handlers">The handlers that had a command before the step.</param>
    private void ObserveResumed(Step step, Actor[] idle, Actor[] stalled, Actor[] handlers)
    {
        var resumed = idle.Length == 0
            ? []
            : idle.Where(actor => actor.IsFinished || HasRequest(actor)).Union(stalled.Where(actor => !actor.IsStalled));
        foreach (var actor in resumed.Where(actor => !actor.IsStopped))
        {
            if (stalled.Contains(actor) && actor.RealTimers.HasFired)
            {
                _context.AddGaps(GapKind.RealDelay, [actor]);
            }
            else
            {
                (HasWaits, HasLock) = (true, HasLock || !step.Footprint.HasDelivery);
            }
        }

        // Only the delivery of a message starts a handler, so one that appears after any other step was late.
        if (!step.Footprint.IsGlobal && _proxy.Handlers.Any(other => HasRequest(other) && !handlers.Contains(other)))
        {
            NeededPace = Pace.Slow;
        }
    }
}
