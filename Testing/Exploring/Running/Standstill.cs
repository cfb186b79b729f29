using System.Diagnostics;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Lets time pass when every remaining actor is polling, blocked, or stalled.</summary>
internal sealed class Standstill(IReadOnlyList<Actor> actors, Turns turns, RunContext context)
{
    /// <summary>The number of times that the clock jumps forward in a race before the actors count as hung.</summary>
    private const int MaxJumps = 8;

    /// <summary>The number of commands and delays for which an actor with virtual delays polls before the clock jumps.</summary>
    private const int MaxVirtualPolls = 200;

    /// <summary>The real time for which actors poll before the clock jumps, or before they count as hung after a fault.</summary>
    private static readonly TimeSpan PollingTime = TimeSpan.FromMilliseconds(500);

    private int _jumps;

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
        var (isVirtual, poll) = (Pollers.Any(turns.Time.UsesTimers), DescribePolling());
        var isBrief = (hasFault || next is not null) && !Stalled.Any(MayResume);
        if (isBrief && !isVirtual && !(next - serverStart < PollingTime.TotalMilliseconds) && context.History.EndlessPolls.Contains(poll))
        {
            return false;
        }

        var limit = isBrief ? PollingTime : context.Options.HangTimeout;
        for (var polls = 0; isVirtual ? polls < MaxVirtualPolls : Stopwatch.GetElapsedTime(start) < limit; polls++)
        {
            if (IsOver || !WaitForActor(canJump: next is not null))
            {
                return false;
            }

            if (!isVirtual)
            {
                // Advance the server's clock in real time, because an actor may be waiting for a key to expire.
                AdvanceTo(serverStart + (long)Stopwatch.GetElapsedTime(start).TotalMilliseconds);
            }

            Poll(hasFault);
            if (turns.ListReady().Count > 0)
            {
                return true;
            }
        }

        context.History.EndlessPolls.UnionWith(Pollers.Any() ? [poll] : []);
        return false;
    }

    /// <summary>Determines whether a stalled actor may resume without the help of another actor or of the clock.</summary>
    private bool MayResume(Actor actor) =>
        context.Mode is not { HasWaits: true, HasDelays: false } || actor.RealTimers.Delays.Any(delay => delay <= context.Options.HangTimeout);

    private bool WaitForActor(bool canJump)
    {
        var waits = Stalled.Any(actor => !canJump || !context.Proxy.Clock.Timers.Exists(timer => timer.Owner is null) || actor.RealTimers.Delays.Any());
        IEnumerable<Actor> ListResumed() => actors.Where(actor => actor is { IsStalled: true, IsStopped: false } && context.Waiter.IsWaiting(actor));
        var canContinue = context.Waiter.Until(
            () => actors.Any(turns.CanStep) || ListResumed().Any(), waits ? context.Options.HangTimeout : TimeSpan.Zero);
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
        if (FindNextEvent(hasFault) is not { } time || _jumps++ == MaxJumps)
        {
            return false;
        }

        context.AddGaps(GapKind.SkippedPolls, Pollers);
        AdvanceTo(time);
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
    /// <remarks>Without a fault, an actor that polls in real time must finish within the hang timeout, so expirations don't count.</remarks>
    private long? FindNextEvent(bool hasFault)
    {
        var polled = Pollers.Where(actor => hasFault || turns.Time.UsesTimers(actor)).SelectMany(actor => turns.Polling.GetKeys(actor.Index))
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

    private string DescribePolling() =>
        string.Join(' ', Pollers.SelectMany(actor => turns.Polling.GetKeys(actor.Index).Select(Text.GetPattern).Distinct().Prepend(actor.Name)));
}
