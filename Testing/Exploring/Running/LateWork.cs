using RedisTopologies.Testing.Exploring.Clients;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Specifies how a real delay ended after a race.</summary>
internal enum DelayResult
{
    Canceled,
    Elapsed,
    SentCommand,
}

/// <summary>Detects background work that the actors have left behind after a race.</summary>
internal sealed class LateWork(Race race, RunContext context)
{
    /// <summary>The number of different delays that an exploration waits for. Further delays cause a warning.</summary>
    private const int MaxDelays = 4;

    private readonly Actor[] _actors = [.. race.Actors.Where(actor => !actor.IsStopped)];
    private readonly Waiter _waiter = context.Waiter;

    /// <summary>Waits for late work, and returns the fastest pace at which that work would have been part of the race.</summary>
    public Pace Watch()
    {
        // The other paces wait for queued work after each step.
        if (context.Mode.Pace == Pace.Fast)
        {
            _waiter.WaitForPool();
            if (!_waiter.Flush(client => !client.Calls.IsEmpty) || _actors.Any(actor => context.Proxy.CountWaiting(actor) > 0))
            {
                return Pace.Careful;
            }
        }

        // After a new sequence of commands, wait for untracked work, such as a thread. Skip actors that threw and have no thread left.
        var known = context.History.Behaviors.Count;
        context.History.Behaviors.UnionWith(
            race.Actors.Where(actor => actor.Exception is null || actor.HasThreads).Select(race.GetBehavior));
        var (signals, isNew) = (context.Proxy.Signals, context.History.Behaviors.Count > known && _actors.Length == race.Actors.Count);
        var quiet = Pace.Slow.Quiet - context.Mode.Pace.Quiet;
        return WatchDelays() ?? (isNew && _waiter.Until(() => signals != context.Proxy.Signals, quiet) ? Pace.Slow : Pace.Fast);
    }

    /// <summary>Waits for the actors' real delays. Returns the needed pace if a delay leads to a command; otherwise, null.</summary>
    private Pace? WatchDelays()
    {
        var known = context.History.Delays;
        var delays = _actors.SelectMany(actor => actor.RealTimers.Delays.Select(delay => (Actor: actor, Length: delay)));
        foreach (var (actor, delay) in delays.OrderBy(delay => delay.Length))
        {
            // The work after a delay can differ in each run, so a short delay that elapses is awaited every time.
            var waits = known.TryGetValue(delay, out var earlier)
                ? earlier == DelayResult.Elapsed && delay <= Pace.Fast.Stall
                : known.Count < MaxDelays && delay <= context.Options.HangTimeout;
            var result = waits ? known[delay] = Await(actor, delay) : known.GetValueOrDefault(delay, DelayResult.Elapsed);
            context.AddGaps(GapKind.PendingTimer, !waits && result == DelayResult.Elapsed ? [actor] : []);
            if (result == DelayResult.SentCommand)
            {
                var isShort = 2 * delay <= Pace.Slowest.Quiet && context.Mode.Pace != Pace.Slowest;
                context.AddGaps(GapKind.DelayedWork, isShort ? [] : [actor]);
                return isShort ? context.Mode.Pace.Slower : Pace.Fast;
            }
        }

        return null;
    }

    private DelayResult Await(Actor actor, TimeSpan delay)
    {
        var hasElapsed = _waiter.Until(() => actor.RealTimers.HaveElapsed(delay), delay + Pace.Fast.Stall);
        _waiter.Settle(race.Actors, mayHaveBackgroundWork: true);
        return _actors.Any(other => context.Proxy.CountTurns(other) > 0) ? DelayResult.SentCommand
            : hasElapsed ? DelayResult.Elapsed
            : DelayResult.Canceled;
    }
}
