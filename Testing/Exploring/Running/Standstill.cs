using System.Diagnostics;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lets time pass when every remaining actor is polling, blocked, or stalled.</summary>
internal sealed class Standstill(IReadOnlyList<Actor> actors, Turns turns, RunContext context)
{
    /// <summary>The number of times that the clock jumps forward in a race before the actors count as hung.</summary>
    private const int MaxJumps = 8;

    /// <summary>The number of commands and delays for which actors with virtual delays poll before the clock jumps.</summary>
    private const int MaxVirtualPolls = 20_000;

    /// <summary>The number of commands and delays from which a virtual wait is long enough to be skipped in later runs.</summary>
    private const int MinSkippedPolls = 50;

    private int _jumps;
    private int _waits;

    private IEnumerable<Actor> Stalled => actors.Where(actor => actor is { IsStalled: true, IsOver: false });

    private IEnumerable<Actor> Pollers => actors.Where(actor => !actor.IsStopped && turns.IsPolling(actor));

    private bool IsOver => actors.All(actor => actor.IsOver);

    /// <summary>Waits until a step may be possible. Returns false if the race has ended.</summary>
    /// <param name="faults">The faults that the race has injected.</param>
    public bool TryResolve(ExplorerFaults faults)
    {
        if (faults.HasFlag(ExplorerFaults.Crash) && context.Mode is { HasDelays: false } mode && mode.Sharing.HasFlag(Sharing.Lock)
            && actors.All(actor => actor.IsOver || (actor.IsStalled && !actor.RealTimers.Delays.Any())))
        {
            // These actors are waiting in memory for the one that crashed, so they're in the same process.
            Stalled.ToList().ForEach(actor => actor.Stop(isBystander: true));
        }

        var hasFault = faults != ExplorerFaults.None;
        return !IsOver && (Wait(hasFault) || (!IsOver && Jump(hasFault)));
    }

    /// <summary>Serves the polling actors, and waits for the stalled ones. Returns true if a step has become possible.</summary>
    private bool Wait(bool hasFault)
    {
        var (start, serverStart, next) = (Stopwatch.GetTimestamp(), context.Server.Now, FindNextEvent(hasFault));
        var (isVirtual, wait) = (Pollers.Any(turns.Time.UsesTimers), Pollers.Any() ? Describe(next - serverStart) : null);
        var wasWatched = false;
        var isKnown = wait is not null && context.History.Waits.TryGetValue(wait, out wasWatched);
        if (isKnown && !(isVirtual && wasWatched))
        {
            context.AddGaps(GapKind.SkippedPolls, wasWatched ? [] : Pollers);
            return false;
        }

        for (var polls = 0; isVirtual ? polls < MaxVirtualPolls : Stopwatch.GetElapsedTime(start) < context.Options.HangTimeout; polls++)
        {
            if (IsOver || !WaitForActor())
            {
                return false;
            }

            if (!isVirtual || Stalled.Any(context.Waiter.IsWaiting))
            {
                // Advance the server's clock in real time, because an actor may be waiting for a key to expire.
                AdvanceTo(serverStart + (long)Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }
            else if (isKnown)
            {
                Pollers.ToList().ForEach(actor => turns.Time.FindTimer(actor)?.RepeatUntil(next!.Value));
            }

            context.Waiter.Hurry(() => Poll(hasFault));
            if (turns.ListReady().Count > 0)
            {
                Remember(context.Server.Now >= next && (!isVirtual || polls >= MinSkippedPolls) ? wait : null, wasWatched: true);
                return true;
            }
        }

        context.AddGaps(GapKind.SkippedPolls, Pollers);
        Remember(wait, wasWatched: false);
        return false;
    }

    /// <summary>Records that the polling actors didn't give up during a wait, so that later runs can skip the same wait.</summary>
    private void Remember(string? wait, bool wasWatched)
    {
        if (wait is not null)
        {
            context.History.Waits[wait] = wasWatched;
        }
    }

    /// <summary>Waits until a polling actor can make an attempt, or a stalled one has resumed. Returns false if neither happens.</summary>
    private bool WaitForActor()
    {
        IEnumerable<Actor> ListResumed() =>
            actors.Where(one => one is { IsStalled: true, IsStopped: false } && context.Waiter.IsWaiting(one));
        var hasSetupTimer = _jumps < MaxJumps && context.Proxy.Clock.Timers.Exists(timer => timer.Owner is null);
        var mayResume = Stalled.Any(actor => !hasSetupTimer || actor.RealTimers.HasDelayWithin(context.Options.HangTimeout));
        var canContinue = context.Waiter.Until(
            () => actors.Any(turns.CanStep) || ListResumed().Any(), mayResume ? context.Options.HangTimeout : TimeSpan.Zero);
        context.AddGaps(GapKind.RealDelay, actors.Count > 1 ? ListResumed() : []);
        return canContinue;
    }

    /// <summary>Lets each polling actor make an attempt. These attempts aren't steps, because their number can depend on timing.</summary>
    private void Poll(bool hasFault)
    {
        foreach (var actor in actors.Where(actor => turns.ListReady().Count == 0 && turns.CanStep(actor)))
        {
            var hasRival = actors.Count(turns.CanStep) > 1;
            var step = turns.Take(actor, () => turns.IsPolling(actor) ? new(actor.Index) : null);
            var hasGivenUp = step is not { Footprint.AdvancesClock: true } && turns.ListReady().Contains(actor);
            context.AddGaps(GapKind.PollingRivals, hasRival && hasGivenUp && !hasFault ? [actor] : []);
        }
    }

    private bool Jump(bool hasFault)
    {
        // A jump to the end of another actor's delay leads to a step, so it needs no limit of its own.
        if (FindNextEvent(hasFault) is not { } time
            || (!(time > context.Server.Now && actors.Any(actor => turns.Time.FindTimer(actor)?.Due == time)) && _jumps++ == MaxJumps))
        {
            return false;
        }

        var stalled = context.Proxy.Clock.Timers.Exists(timer => timer is { Owner: null, IsTimeout: false }) ? Stalled.ToArray() : [];
        AdvanceTo(time);
        context.AddGaps(GapKind.SetupTimer, actors.Count > 1 ? stalled.Except(Stalled) : []);
        return true;
    }

    private void AdvanceTo(long time)
    {
        var effects = new Footprint(string.Empty);
        turns.Time.AdvanceTo(time, effects, paused: []);
        turns.Polling.Invalidate(effects);
        turns.Settle(mayHaveBackgroundWork: effects.IsGlobal);
    }

    /// <summary>Returns the time of the next timer, timeout, or expiration that can resume an actor, or null if there is none.</summary>
    /// <remarks>Without a fault, an actor that polls in real time must finish by the hang timeout, so expirations don't count.</remarks>
    private long? FindNextEvent(bool hasFault)
    {
        var polled = Pollers.Where(actor => hasFault || turns.Time.UsesTimers(actor))
            .SelectMany(actor => turns.Polling.GetKeys(actor.Index))
            .ToHashSet(StringComparer.Ordinal);
        long?[] times =
        [
            context.Server.NextTimeout + 1,
            .. context.Server.ListKeys().Where(key => key.Value > 0 && polled.Contains($"{key.Key}")).Select(key => key.Value + 1),
            .. actors.Except(Pollers).Select(actor => turns.Time.FindTimer(actor)?.Due),
            .. context.Proxy.Clock.Timers.Where(timer => timer.Owner is null ? Stalled.Any() : timer.IsTimeout && !timer.Owner.IsOver)
                .Select(timer => timer.Due),
        ];
        return times.Min();
    }

    /// <summary>Returns text that identifies a wait across runs: its position in the race, its length, and who is polling what.</summary>
    private string Describe(long? milliseconds) => string.Join(' ', [
        _waits++,
        milliseconds,
        .. Pollers.SelectMany(actor => turns.Polling.GetKeys(actor.Index).Select(Text.GetPattern).Distinct().Prepend(actor.Name)),
    ]);
}
