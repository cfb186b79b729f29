using System.Globalization;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Decides when the timers of <see cref="ExplorerRun.TimeProvider"/> can fire, and advances the clock to them.</summary>
/// <remarks>
/// A delay can end before the steps of other actors, which amounts to pausing those actors. Such a pause doesn't count toward their
/// timeouts. Unless the expiration fault is enabled, it also can't expire a key that they have used or that the setup created.
/// </remarks>
internal sealed class Timekeeper(RunContext context)
{
    /// <summary>The number of delays that elapse for an actor that has finished. Its background work may never end.</summary>
    private const int MaxBackgroundDelays = 5;

    /// <summary>The number of consecutive delays after which an actor lets the others go first.</summary>
    private const int MaxDelays = PollingDetector.MaxAttempts;

    private readonly VirtualClock _clock = context.Proxy.Clock;
    private readonly List<(Actor Actor, Step Step)> _steps = [];
    private readonly Dictionary<Key, long> _initialKeys = context.Server.ListKeys();
    private readonly List<Actor> _backgroundDelays = [];

    /// <summary>Determines whether an actor has waited for a timer in this race.</summary>
    public bool UsesTimers(Actor actor) => _steps.Exists(one => one.Actor == actor && one.Step.Footprint.AdvancesClock);

    public void Record(Actor actor, Step step) => _steps.Add((actor, step));

    /// <summary>Returns the timer that an actor is waiting for, or null if there is none.</summary>
    public VirtualTimer? FindTimer(Actor actor)
    {
        if (_clock.Timers.IsEmpty || actor.IsStopped || context.Proxy.CountTurns(actor) > 0
            || _clock.Timers.Where(timer => timer.Owner == actor).MinBy(timer => timer.Due) is not { } next)
        {
            return null;
        }

        // A finished actor's delay may be left over from Task.WhenAny, so it must not expire a key before the result is checked.
        return !actor.IsFinished
            || (_clock.HasDelay(actor) && _backgroundDelays.Count(actor.Equals) < MaxBackgroundDelays && !ListExpiring(next.Due).Any())
                ? next
                : null;
    }

    /// <summary>Determines whether an actor's next step can be the end of its timer.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="all">All actors.</param>
    /// <param name="isPolling">Determines whether an actor is polling. Its attempts come first, because it may give up.</param>
    public bool CanFire(Actor actor, IEnumerable<Actor> all, Predicate<Actor> isPolling)
    {
        if (FindTimer(actor) is not { } timer || (actor.IsStalled && actor.RealTimers.HasDelayWithin(context.Options.HangTimeout)))
        {
            return false;
        }

        var paused = ListPaused(timer, all);
        if (!_clock.HasDelay(actor) || context.Proxy.IsBlocked(actor))
        {
            // A timeout elapses only if nothing else can happen first.
            return paused.Count == 0 && !(context.Server.NextTimeout < timer.Due)
                && !all.Any(other => other.IsStalled && other.RealTimers.HasDelayWithin(context.Options.HangTimeout));
        }

        return paused.Count == 0 || (!paused.Exists(isPolling) && !IsLooping(actor) && !ExpiresKeyOf(paused, timer.Due));
    }

    /// <summary>Performs the step in which an actor's timer elapses.</summary>
    public Step Fire(Actor actor, IEnumerable<Actor> all)
    {
        var timer = FindTimer(actor)!;
        var footprint = new Footprint(timer.IsTimeout ? "(timeout)" : "(delay)") { AdvancesClock = true };
        var length = string.Create(CultureInfo.InvariantCulture, $"{timer.Length.TotalSeconds:0.###} s");
        _backgroundDelays.AddRange(actor.IsFinished ? [actor] : []);
        AdvanceTo(timer.Due, footprint, ListPaused(timer, all).FindAll(other => FindTimer(other) is not { IsTimeout: true }));
        actor.IsStalled = false;
        timer.Fire();
        return new(new(actor.Index), footprint, Site: null) { Length = length };
    }

    /// <summary>Advances the clock, which expires keys and fires the timers that belong to no actor.</summary>
    /// <param name="time">The new time, in Unix milliseconds.</param>
    /// <param name="footprint">Receives the effects.</param>
    /// <param name="paused">The actors whose timeouts are postponed.</param>
    public void AdvanceTo(long time, Footprint footprint, IReadOnlyList<Actor> paused)
    {
        var elapsed = Math.Max(time - context.Server.Now, 0);
        _clock.Timers.FindAll(timer => timer.IsTimeout && paused.Contains(timer.Owner)).ForEach(timer => timer.Due += elapsed);
        context.Server.AdvanceTo(context.Server.Now + elapsed, footprint);
        context.Proxy.Deliver(footprint);
        foreach (var timer in _clock.Timers.FindAll(timer => timer.Owner is null && timer.Due <= time))
        {
            footprint.IsGlobal = true;
            timer.Fire();
        }
    }

    /// <summary>Returns the other actors that could take a step before a timer is due.</summary>
    private List<Actor> ListPaused(VirtualTimer timer, IEnumerable<Actor> all) => [.. all.Where(other =>
        other != timer.Owner && !other.IsStopped
        && (!other.HasStarted || context.Proxy.CountTurns(other) > 0 ? context.Server.Now : FindTimer(other)?.Due) < timer.Due)];

    /// <summary>Determines whether an actor's last steps were all delays, as they are when it polls a variable.</summary>
    private bool IsLooping(Actor actor)
    {
        var isLooping = _steps.Where(one => one.Actor == actor).TakeLast(MaxDelays).Count(one => one.Step.Length is not null) == MaxDelays;
        context.AddGaps(GapKind.Polling, isLooping ? [actor] : []);
        return isLooping;
    }

    private IEnumerable<KeyValuePair<Key, long>> ListExpiring(long time) =>
        context.Server.ListKeys().Where(key => key.Value > 0 && key.Value < time);

    private bool ExpiresKeyOf(List<Actor> paused, long time) => ListExpiring(time)
        .Where(key => _initialKeys.ContainsKey(key.Key)
            || _steps.Exists(one => paused.Contains(one.Actor) && one.Step.Footprint.Used.Contains($"{key.Key}")))
        .Any(key => !context.TryAllowExpiration(key.Key, key.Value));
}
