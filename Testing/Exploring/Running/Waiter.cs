using RedisTopologies.Testing.Exploring.Clients;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Waits until the code under test can't make progress without another step.</summary>
/// <remarks>
/// An actor that awaits each command needs no timing: after a reply, it either sends a command, declares an access, or finishes. Work
/// that it queues is tracked by <see cref="PoolWork"/>. A period of quiet covers the remaining background work, such as that of timers.
/// Nothing here depends on the rest of the process being idle.
/// </remarks>
internal sealed class Waiter(Proxy proxy, PoolWork pool, Pace pace, TimeSpan hangTimeout, CancellationToken cancellationToken)
{
    /// <summary>
    /// The maximum time that one poll counts toward a timeout. This prevents timeouts while a debugger is paused or the machine is busy.
    /// </summary>
    /// <remarks>It must exceed an idle poll, which lasts until the next timer tick. On Windows, that takes up to 16 ms.</remarks>
    private static readonly TimeSpan MaxSlice = TimeSpan.FromMilliseconds(OperatingSystem.IsWindows() ? 20 : 10);

    /// <summary>The time to wait for the exploration's work items before they're abandoned.</summary>
    private static readonly TimeSpan PoolTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Gets a value indicating whether an actor's queued work sent a command or declared an access after the race.</summary>
    public bool HasSeenQueuedWork { get; private set; }

    /// <summary>Gets a value indicating whether background work appeared after a step that wasn't expected to start any.</summary>
    public bool HasSeenLateWork { get; private set; }

    /// <summary>Gets the total time that this instance has waited, excluding long pauses.</summary>
    private TimeSpan Waited { get; set; }

    /// <summary>Serves the clients until a condition is true. Returns false if the timeout elapses first.</summary>
    public bool Until(Func<bool> condition, TimeSpan timeout)
    {
        for (var end = Waited + timeout; !condition();)
        {
            if (Waited >= end)
            {
                return false;
            }

            cancellationToken.ThrowIfCancellationRequested();
            var start = TimeProvider.System.GetTimestamp();
            proxy.Pump(milliseconds: 1);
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

    /// <summary>Determines whether an actor has finished, or is waiting for its turn or for a blocking command.</summary>
    public bool IsWaiting(Actor actor) => actor.IsFinished || CountWaiting(actor) > 0;

    /// <summary>Returns the number of an actor's accesses and commands that are waiting for their turn or for data.</summary>
    public int CountWaiting(Actor actor) => actor.Accesses.Count + proxy.Connections.Sum(connection =>
        connection.Held.Count(request => request.Call?.Actor == actor)
        + (connection.IsBlocked && connection.Client.Users.Contains(actor) ? 1 : 0));

    /// <summary>Waits until every actor is waiting, has stopped or has stalled, and no command is on its way.</summary>
    /// <param name="actors">The actors that have started.</param>
    /// <param name="mayHaveBackgroundWork">Whether the last step can have resumed code that no actor is waiting for.</param>
    public void Settle(IReadOnlyList<Actor> actors, bool mayHaveBackgroundWork)
    {
        for (var end = Waited + hangTimeout; ;)
        {
            bool IsBusy(Actor actor) => !actor.IsStopped && !actor.IsStalled && !IsWaiting(actor);
            var signals = proxy.Signals;
            if (!Until(() => !actors.Any(IsBusy), pace.Stall)
                && (Waited > end || (IsQuiet(actors, Pace.Careful.Quiet) && signals == proxy.Signals)))
            {
                actors.Where(IsBusy).ToList().ForEach(actor => actor.IsStalled = true);
            }

            foreach (var actor in actors.Where(actor => actor.IsRunning))
            {
                actor.IsWatched = true;
                Until(() => !actor.IsRunning, pace.Stall);
                actor.IsWatched = false;
            }

            proxy.Pump(milliseconds: 0);
            mayHaveBackgroundWork |= !Flush(client => !client.Calls.IsEmpty) || actors.Any(actor => actor.IsStalled)
                || proxy.Clients.Exists(client => client.Users.Count > 1);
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

    /// <summary>Detects work that is still queued after a race at the fast pace. Other paces wait for such work after each step.</summary>
    public void WatchForQueuedWork(IReadOnlyList<Actor> actors)
    {
        if (pace == Pace.Fast)
        {
            WaitForPool();
            HasSeenQueuedWork = !Flush(client => !client.Calls.IsEmpty) || actors.Any(actor => !actor.IsStopped && CountWaiting(actor) > 0);
        }
    }

    /// <summary>Waits briefly after a race to detect delayed background work.</summary>
    public void WatchForLateWork(IReadOnlyList<Actor> actors)
    {
        var signals = proxy.Signals;
        HasSeenLateWork |= actors.All(actor => !actor.IsStopped) && Until(() => signals != proxy.Signals, Pace.Slow.Quiet);
    }

    private bool HasSettled(IReadOnlyList<Actor> actors, bool mayHaveBackgroundWork)
    {
        if (mayHaveBackgroundWork)
        {
            return IsQuiet(actors, pace.OrSlower(Pace.Careful).Quiet);
        }

        var isQuiet = pace.Quiet == TimeSpan.Zero || IsQuiet(actors, pace.Quiet);
        HasSeenLateWork |= !isQuiet;
        return isQuiet;
    }

    /// <summary>Determines whether nothing happens while the clients read their replies and the thread pool runs its queue.</summary>
    private bool IsQuiet(IReadOnlyList<Actor> actors, TimeSpan time)
    {
        var signals = proxy.Signals;
        Flush(client => client.Users.Count > 0 || client.Channels.Count > 0);
        Until(Task.Run(() => { }, CancellationToken.None), hangTimeout);
        WaitForPool();
        Flush(client => !client.Calls.IsEmpty && client.CanFlush);
        Until(() => signals != proxy.Signals, time);
        return signals == proxy.Signals && !actors.Any(actor => actor.IsRunning);
    }

    /// <summary>Serves the clients until the exploration's work items have returned or are blocked, or a condition is true.</summary>
    private void WaitForPool(Func<bool>? condition = null)
    {
        pool.OnReturned = proxy.Wake;
        if (!Until(() => pool.IsIdle || condition?.Invoke() == true, PoolTimeout))
        {
            // Exclude this wait from the caller's timeout, so that an actor doesn't appear to hang.
            Waited -= PoolTimeout;
            pool.Abandon();
        }

        pool.OnReturned = null;
    }
}
