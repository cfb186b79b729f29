using RedisTopologies.Testing.Exploring.Clients;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Waits until the code under test can't make progress without another step.</summary>
/// <remarks>
/// An actor that awaits each command needs no timing: after a reply, it either sends a command, declares an access, or finishes. Work
/// that it queues is tracked by <see cref="PoolWork"/>. A period of quiet covers the remaining background work, such as that of threads.
/// Nothing here depends on the rest of the process being idle.
/// </remarks>
internal sealed class Waiter(Proxy proxy, Mode mode, TimeSpan hangTimeout, CancellationToken cancellationToken)
{
    /// <summary>The number of times that the race waits for further background commands of the setup, which may never end.</summary>
    private const int MaxSetupRounds = 10;

    /// <summary>
    /// The maximum time that one poll counts toward a timeout. This prevents timeouts while a debugger is paused or the machine is busy.
    /// </summary>
    /// <remarks>It must exceed an idle poll, which lasts until the next timer tick. On Windows, that takes up to 16 ms.</remarks>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(OperatingSystem.IsWindows() ? 20 : 10);

    /// <summary>The time to wait for the exploration's work items before they're abandoned.</summary>
    private static readonly TimeSpan PoolTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The time for which the code before or after the race must be idle before its delay elapses.</summary>
    private static readonly TimeSpan DelayIdleTime = TimeSpan.FromMilliseconds(10);

    /// <summary>The idle time for the other timers before or after the race.</summary>
    private static readonly TimeSpan TimerIdleTime = TimeSpan.FromSeconds(2);

    private Pace _pace = mode.Pace;

    /// <summary>Gets the time after which an idle actor stalls.</summary>
    /// <remarks>Actors that share an ungated connection wait for each other. Only a replay uses the result of such a run.</remarks>
    public TimeSpan Stall => (HasUngatedSharing && _pace != Pace.Slowest ? mode with { HasWaits = true } : mode).GetStall(hangTimeout);

    /// <summary>Gets the pace that's needed for the background work of steps that weren't expected to start any.</summary>
    public Pace NeededPace { get; private set; } = Pace.Fast;

    private bool HasUngatedSharing => !proxy.Gate.IsClosed && proxy.Clients.Exists(client => client.Users.Count > 1);

    /// <summary>Gets the total time that this instance has waited, excluding long pauses.</summary>
    private TimeSpan Waited { get; set; }

    /// <summary>Runs an action with at most a short period of quiet. A polling actor can make thousands of attempts.</summary>
    public void Hurry(Action action)
    {
        _pace = mode.Pace == Pace.Fast ? Pace.Fast : Pace.Careful;
        action();
        _pace = mode.Pace;
    }

    /// <summary>Serves the clients until a condition is true. Returns false if the timeout elapses first.</summary>
    public bool Until(Func<bool> condition, TimeSpan timeout)
    {
        for (var before = Waited; !condition();)
        {
            if (Waited - before >= timeout)
            {
                return false;
            }

            cancellationToken.ThrowIfCancellationRequested();
            var start = TimeProvider.System.GetTimestamp();
            proxy.Pump(Spinner.TryYield(Waited - before) ? 0 : 1);
            Waited += TimeProvider.System.GetElapsedTime(start) is var slice && slice < MaxSlice ? slice : MaxSlice;
        }

        return true;
    }

    /// <summary>Serves the clients until a task completes or a condition is true. Returns false if the timeout elapses first.</summary>
    public bool Until(Task task, TimeSpan timeout, Func<bool>? condition = null)
    {
        task.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(proxy.Wake);
        return Until(() => task.IsCompleted || condition?.Invoke() == true, timeout);
    }

    /// <summary>Runs code before or after the race. Whenever that code is idle, the clock advances to its next delay.</summary>
    public Task UntilScenario(Func<Task> start, TimeSpan timeout, Action<long> advanceTo, Func<bool> condition)
    {
        var (end, earlier, task) = (Waited + timeout, proxy.Clock.Timers, start());
        bool IsDone() => task.IsCompleted || condition();
        bool IsNewDelay(VirtualTimer timer) => timer is { IsTimeout: false, IsPeriodic: false } && !earlier.Contains(timer);
        VirtualTimer? FindTimer() => proxy.Clock.Timers.Where(timer => timer.Owner is null).MinBy(timer => (!IsNewDelay(timer), timer.Due));
        while (Waited < end && Until(task, end - Waited, () => IsDone() || FindTimer() is not null) && !IsDone())
        {
            WaitForPool(IsDone);

            // Wait longer if the timer may belong to background work, or if a blocked thread may be waiting for a host to start.
            var (activity, timer) = ((proxy.Traffic, proxy.Signals), FindTimer());
            if (timer is not null
                && !Until(
                    () => IsDone() || activity != (proxy.Traffic, proxy.Signals),
                    IsNewDelay(timer) && !proxy.Pool.HasThreads ? DelayIdleTime : TimerIdleTime)
                && IsQuiet([], Pace.Careful.Quiet) && !IsDone())
            {
                advanceTo(timer.Due);
            }
        }

        return task;
    }

    /// <summary>Determines whether an actor has finished, or is waiting for its turn, a blocking command, or a virtual delay.</summary>
    public bool IsWaiting(Actor actor) => actor.IsFinished || proxy.CountWaiting(actor) > 0
        || (proxy.Clock.HasDelay(actor) && !actor.RealTimers.HasDelayWithin(hangTimeout));

    /// <summary>Waits until every actor is waiting, has stopped or has stalled, and no command is on its way.</summary>
    /// <param name="actors">The actors.</param>
    /// <param name="mayHaveBackgroundWork">Whether the last step can have resumed code that no actor is waiting for.</param>
    public void Settle(IReadOnlyList<Actor> actors, bool mayHaveBackgroundWork)
    {
        var stalled = actors.Where(actor => actor.IsStalled).ToList();
        SettleOnce(actors, mayHaveBackgroundWork);
        if (stalled.FindAll(actor => actor is { IsStalled: true, IsStopped: false, MayHaveResumed: true }) is [_, ..] resumed)
        {
            resumed.ForEach(actor => actor.IsStalled = false);
            SettleOnce(actors, mayHaveBackgroundWork: true);
        }

        proxy.RegisterProfilers();
    }

    /// <summary>Waits for the commands that the setup has started in the background, as the constructor of HybridCache does.</summary>
    /// <param name="waitsForUnused">
    /// Whether to wait for the first command of a library that hasn't sent one. A busy machine can delay that command.
    /// </param>
    public void FinishSetup(bool waitsForUnused)
    {
        for (var (round, signals) = (0, -1); round < MaxSetupRounds && signals != proxy.Signals; round++)
        {
            signals = proxy.Signals;
            WaitForConnections();
            Flush(client => !client.Calls.IsEmpty || client.IsLazy);
            if (proxy.Clients.Exists(client => client.IsLazy))
            {
                WaitForPool();
            }

            if (waitsForUnused && proxy.Clients.Exists(client => client is { IsLazy: true, LastCall: null }))
            {
                Until(() => signals != proxy.Signals, Pace.Fast.Stall);
            }
        }
    }

    /// <summary>Waits until the selected clients have sent everything. Returns false if one of them can't be flushed.</summary>
    public bool Flush(Func<Client, bool> selector)
    {
        var canFlush = true;
        foreach (var client in proxy.Clients.Where(client => selector(client) && !client.IsWaiting && !client.IsStopped).ToArray())
        {
            var calls = client.Calls.Count;
            proxy.Listen(client, isListening: true);
            if (calls > 0)
            {
                // Wait for the calling threads to write their commands. Otherwise, the PING could be sent before those commands.
                WaitForPool(() => client.IsWaiting);
            }

            Until(client.IsWaiting ? Task.CompletedTask : client.FlushAsync(), hangTimeout, () => client.IsWaiting);
            canFlush &= client.CanFlush;

            // Discard the remaining calls, which didn't produce a step.
            while (calls-- > 0 && !client.IsWaiting && client.Calls.TryDequeue(out _))
            {
            }
        }

        return canFlush;
    }

    /// <summary>Serves the clients until the exploration's work items have returned or are blocked, or a condition is true.</summary>
    public void WaitForPool(Func<bool>? condition = null)
    {
        proxy.Pool.OnReturned = proxy.Wake;
        if (!Until(() => proxy.Pool.IsIdle || condition?.Invoke() == true, PoolTimeout))
        {
            // Exclude this wait from the caller's timeout, so that an actor doesn't appear to hang.
            Waited -= PoolTimeout;
            proxy.Pool.Abandon();
        }

        proxy.Pool.OnReturned = null;
    }

    /// <summary>Waits for the libraries that are connecting in the background.</summary>
    private void WaitForConnections()
    {
        proxy.Pump(milliseconds: 0);
        if (proxy.Clients.Exists(client => client is { IsLazy: true, CanFlush: false, LastCall: null }))
        {
            WaitForPool();
            proxy.Pump(milliseconds: 0);
            Until(() => !proxy.Clients.Exists(client => client.IsConnecting), _pace.Stall);

            // Don't wait again for a client that isn't StackExchange.Redis, or that has its own defaults.
            proxy.Clients.ForEach(client => client.IsLazy &= !client.IsConnecting);
        }

        if (proxy.Clients.Exists(client => client is { IsLazy: true, LastCall: null }))
        {
            WaitForPool();
        }
    }

    private void SettleOnce(IReadOnlyList<Actor> actors, bool mayHaveBackgroundWork)
    {
        bool IsBusy(Actor actor) => actor is { HasStarted: true, IsStopped: false, IsStalled: false } && !IsWaiting(actor);
        bool HasShortDelay() => actors.Any(actor => IsBusy(actor) && actor.RealTimers.HasDelayWithin(Pace.Fast.Stall));
        for (var end = Waited + hangTimeout; ;)
        {
            var signals = proxy.Signals;
            if (!Until(() => !actors.Any(IsBusy), Stall)
                && (Waited > end || (!HasShortDelay() && IsQuiet(actors, Pace.Careful.Quiet) && signals == proxy.Signals)))
            {
                actors.Where(IsBusy).ToList().ForEach(actor => actor.Stall());
            }

            foreach (var actor in actors.Where(actor => actor.IsRunning))
            {
                // A call may be waiting for its client to reconnect.
                proxy.Clients.FindAll(client => client.IsReconnecting && client.Users.Contains(actor) && !actor.IsExecuting)
                    .ForEach(client => proxy.Listen(client, isListening: true));
                actor.IsWatched = true;
                Until(() => !actor.IsRunning, _pace.Stall);
                actor.IsWatched = false;
            }

            if (actors.Any(actor => !actor.IsStopped && proxy.Clock.HasDelay(actor)))
            {
                WaitForPool();
            }

            WaitForConnections();
            mayHaveBackgroundWork |= !Flush(client => !client.Calls.IsEmpty) || actors.Any(actor => actor.IsStalled || !actor.Batch.IsEmpty)
                || HasUngatedSharing;
            foreach (var actor in actors)
            {
                actor.IsStalled &= !IsWaiting(actor);
            }

            if (!actors.Any(IsBusy) && (Waited > end || HasSettled(actors, mayHaveBackgroundWork)))
            {
                return;
            }
        }
    }

    private bool HasSettled(IReadOnlyList<Actor> actors, bool mayHaveBackgroundWork)
    {
        if (mayHaveBackgroundWork)
        {
            return IsQuiet(actors, _pace.OrSlower(Pace.Careful).Quiet);
        }

        if (_pace.Quiet == TimeSpan.Zero)
        {
            return true;
        }

        // Queued work is tracked, so only work that starts after the queue is empty needs a long period of quiet.
        var (signals, isDrained) = (proxy.Signals, IsQuiet(actors, TimeSpan.Zero));
        var isLate = isDrained && Until(() => signals != proxy.Signals, _pace.Quiet);
        var isQuiet = isDrained && !isLate && !actors.Any(actor => actor.IsRunning);
        NeededPace = NeededPace.OrSlower(isLate ? Pace.Slow : isQuiet ? Pace.Fast : Pace.Careful);
        return isQuiet;
    }

    /// <summary>Determines whether nothing happens while the clients read their replies, and queued work and short delays end.</summary>
    private bool IsQuiet(IReadOnlyList<Actor> actors, TimeSpan time)
    {
        var signals = proxy.Signals;
        Flush(client => client.Users.Count > 0 || client.Channels.Count > 0 || actors.Any(actor => !actor.Batch.IsEmpty));

        // A client with a held command can't be flushed, but its queue shows when it has read the earlier replies.
        foreach (var client in proxy.Clients.FindAll(client => client is { IsWaiting: true, IsStopped: false }))
        {
            var queues = client.FindReplyQueues();
            Until(() => queues.Sum(queue => queue.Count) <= client.Unanswered, _pace.Stall);
        }

        Until(Task.Run(() => { }, CancellationToken.None), hangTimeout);
        Until(() => !actors.Any(actor => !actor.IsStopped && actor.RealTimers.HasDelayWithin(Pace.Slow.Quiet)), Pace.Slowest.Quiet);
        WaitForPool();
        Flush(client => !client.Calls.IsEmpty && client.CanFlush);
        Until(() => signals != proxy.Signals, time);
        return signals == proxy.Signals && !actors.Any(actor => actor.IsRunning);
    }
}
