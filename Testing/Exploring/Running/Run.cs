using System.Collections.Concurrent;
using System.Globalization;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Executes one run of a scenario, including the setup, the race, the assertions, and the cleanup.</summary>
/// <remarks>The scenario runs on the thread pool, and its calls to this class queue work for the scheduler's thread.</remarks>
/// <param name="context">The objects of the run.</param>
/// <param name="start">Starts the user's code on the thread pool.</param>
internal sealed class Run(RunContext context, Func<Func<Task>, Task> start) : IDisposable
{
    private const string MissingRace = $"The scenario must call {nameof(ExplorerRun.RaceAsync)}, and await it.";

    /// <summary>The number of virtual delays that elapse for stopped actors, which may retry forever.</summary>
    private const int MaxUnwindDelays = 20;

    /// <summary>The shortest timeout for the code before and after the race.</summary>
    private static readonly TimeSpan MinScenarioTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The time to wait for stopped actors to finish, so that they don't overlap with the next run.</summary>
    private static readonly TimeSpan UnwindTimeout = TimeSpan.FromMilliseconds(50);

    private readonly Proxy _proxy = context.Proxy;
    private readonly Waiter _waiter = context.Waiter;
    private readonly ConcurrentQueue<Func<Task>> _invariants = [];
    private readonly ConcurrentStack<object> _owned = [];
    private readonly TaskCompletionSource<(Actor[] Actors, bool ReturnsFailures)> _requested = new();
    private readonly TaskCompletionSource<IReadOnlyList<ActorResult>> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isRacing;
    private volatile bool _isDisposed;
    private volatile bool _isChecking;
    private volatile bool _hasLateCall;
    private volatile bool _usesStoppedClient;
    private Pace _latePace = Pace.Fast;
    private int _clockRequests;

    public Mode Mode => context.Mode;

    public HashSet<Gap> Gaps => context.Gaps;

    public ReplayToken Token => new(Mode.Sharing, [.. Race?.Steps.Select(step => step.Choice) ?? []]);

    public bool HasInvariants => !_invariants.IsEmpty;

    public bool HasAbandonedWork => _proxy.Pool.HasAbandonedWork;

    /// <summary>Gets the race, or null if the scenario failed before it.</summary>
    public Race? Race { get; private set; }

    public IReadOnlyList<ActorResult> Results { get; private set; } = [];

    public Failure? Failure { get; set; }

    /// <summary>Gets a value indicating whether a fault made an actor fail, so that the rest of the scenario didn't run.</summary>
    public bool IsUnchecked { get; private set; }

    /// <summary>Gets a value indicating whether the run's pace was too fast for the actors' background work.</summary>
    public bool HasLateWork =>
        (_hasLateCall && !Gaps.Any(gap => gap.Kind == GapKind.DelayedWork)) || NeededPace.Quiet > Mode.Pace.Quiet;

    /// <summary>Gets the fastest pace that waits long enough for the background work in this run.</summary>
    public Pace NeededPace => _latePace.OrSlower(_waiter.NeededPace).OrSlower(Race?.NeededPace ?? Pace.Fast);

    /// <inheritdoc cref="Race.NeededMode"/>
    public Mode NeededMode => Race?.NeededMode ?? Mode;

    private TimeSpan ScenarioTimeout => context.Options.HangTimeout > MinScenarioTimeout ? context.Options.HangTimeout : MinScenarioTimeout;

    public Client CreateClient(bool isLazy = false)
    {
        var client = new Client(_proxy, OnCall) { IsLazy = isLazy };
        _proxy.Add(client);
        return client;
    }

    /// <summary>Returns the clock. It starts at a whole minute, so that time windows end alike in every run.</summary>
    public TimeProvider GetClock()
    {
        context.History.UsesClock = true;
        if (Interlocked.Exchange(ref _clockRequests, 1) == 0 && Race is null or { Steps.Count: 0 } && !_isDisposed)
        {
            context.Server.Rewind();
        }

        return _isDisposed ? throw new RunEndedException() : _proxy.Clock;
    }

    public void AddInvariant(Func<Task> invariant) => _invariants.Enqueue(_requested.Task.IsCompleted
        ? throw new InvalidOperationException($"Call {nameof(ExplorerRun.AddInvariant)} before the race.")
        : invariant);

    public void Own(object value) => _owned.Push(value);

    public Task<IReadOnlyList<ActorResult>> RaceAsync(Func<Task>[] actors, bool returnsFailures)
    {
        ArgumentNullException.ThrowIfNull(actors);
        if (actors.Length is 0 or > Choice.MaxActors || Array.IndexOf(actors, null) >= 0)
        {
            throw new ArgumentException($"Specify from 1 to {Choice.MaxActors} actors, none of which is null.", nameof(actors));
        }

        return _requested.TrySetResult(([.. actors.Select((body, index) => new Actor(index, body, _proxy))], returnsFailures))
            ? _ended.Task
            : throw new InvalidOperationException("A run can have only one race. Explore each race in a test of its own.");
    }

    public Task AccessAsync(string state)
    {
        if (_isDisposed)
        {
            throw new RunEndedException();
        }

        if (!_isRacing || (Actor.Current ?? _proxy.Resumed) is not { } actor)
        {
            return Task.CompletedTask;
        }

        var access = new Access(state, _proxy.FindSite(actor));
        actor.Accesses.Enqueue(access);
        _proxy.SignalAndWake();
        return access.Turn.Task;
    }

    /// <summary>Runs the scenario.</summary>
    /// <param name="body">The scenario.</param>
    /// <param name="schedule">Chooses the steps.</param>
    /// <param name="maxFaults">The maximum number of faults.</param>
    /// <exception cref="InvalidOperationException">The scenario uses the run incorrectly.</exception>
    public void Execute(Func<ExplorerRun, Task> body, ISchedule schedule, int maxFaults)
    {
        _ = context.History.UsesClock ? GetClock() : null;
        var scenario = Task.CompletedTask;
        _ = WaitFor(() => Task.WhenAny(scenario = start(() => body(new(this))), _requested.Task), ScenarioTimeout);
        if (!_requested.Task.IsCompleted)
        {
            Failure = GetFailure(scenario, "The code before the race") ?? throw new InvalidOperationException(MissingRace);
            CleanUp(scenario);
            return;
        }

        var (actors, returnsFailures) = _requested.Task.Result;
        var race = RunRace(actors, schedule, maxFaults);
        if (scenario.IsCompleted)
        {
            throw new InvalidOperationException(MissingRace, scenario.Exception?.InnerException);
        }

        Failure = race.IsTooLong ? null : RaceResults.FindFailure(race, returnsFailures);
        IsUnchecked = Failure is null && !returnsFailures && Results.Any(result => !result.Succeeded);
        if (Failure is null && !race.IsTooLong && (HasInvariants || !IsUnchecked))
        {
            Check(scenario);
        }

        CleanUp(scenario);
        if (_usesStoppedClient)
        {
            throw new InvalidOperationException(
                "After the race, the scenario used the connection of an actor that had crashed. Check the result with the connection that "
                + $"{nameof(ExplorerRun.AddInvariant)} provides, or with another one that no actor uses.");
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _ended.TrySetCanceled();
        _proxy.Dispose();
        Race?.Actors.ToList().ForEach(actor => actor.Retire());

        // Objects remain only if the run was interrupted.
        _ = DisposeOwnedAsync();
    }

    private Race RunRace(Actor[] actors, ISchedule schedule, int maxFaults)
    {
        // Wait longer in slow runs with a fixed schedule. These include replays and the first run, which is the baseline for the rest.
        _waiter.FinishSetup(waitsForUnused: schedule is FixedSchedule && Mode.Pace.Quiet >= Pace.Slow.Quiet);
        context.Server.CompleteRewind();
        _proxy.RegisterProfilers();
        if (Mode.Sharing.HasFlag(Sharing.Connection))
        {
            _proxy.Gate.Close();
        }

        Array.ForEach(actors, actor => actor.NeedsThread = context.History.HasSynchronousActor || schedule is FixedSchedule);
        (Race, _isRacing) = (new Race(actors, context), true);
        Race.Run(schedule, maxFaults);
        _latePace = Race.IsTooLong ? Pace.Fast : new LateWork(Race, context).Watch();
        Results = Array.ConvertAll(actors, RaceResults.GetResult);
        (_proxy.Resumed, _isRacing) = (null, false);
        _proxy.Connections.ToList().ForEach(connection => connection.UnparkAll());
        _proxy.Gate.Open(includesStopped: false);
        return Race;
    }

    /// <summary>Runs the invariants, and then the rest of the scenario unless it's skipped.</summary>
    private void Check(Task scenario)
    {
        // Wait for the clients to reconnect before the scenario checks the result.
        _proxy.ServeUnheld();
        _waiter.Flush(client => client.Users.Any(user => (user.Faults & ~ExplorerFaults.ErrorReply) != ExplorerFaults.None));
        _isChecking = true;
        foreach (var invariant in _invariants.TakeWhile(_ => Failure is null))
        {
            Failure = GetFailure(WaitFor(() => start(invariant), ScenarioTimeout), "An invariant");
        }

        if (Failure is null && !IsUnchecked)
        {
            _ = WaitFor(() => _ended.TrySetResult(Results) ? scenario : Task.CompletedTask, ScenarioTimeout);
            Failure = GetFailure(scenario, "The code after the race");
        }

        _isChecking = false;
    }

    /// <summary>Starts code outside the race, waits for it, and returns its task.</summary>
    private Task WaitFor(Func<Task> code, TimeSpan timeout)
    {
        void AdvanceTo(long time) => new Timekeeper(context).AdvanceTo(time, new(string.Empty), paused: []);
        return _waiter.UntilScenario(code, timeout, AdvanceTo, () => _isChecking && _usesStoppedClient);
    }

    private Failure? GetFailure(Task scenario, string subject)
    {
        try
        {
            if (!scenario.IsCompleted)
            {
                return new(string.Create(
                    CultureInfo.InvariantCulture, $"{subject} didn't finish within {ScenarioTimeout.TotalSeconds} s."));
            }

            scenario.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception exception)
        {
            return new($"{subject} threw an exception.", exception);
        }
    }

    private void OnCall(Client client, Actor? actor)
    {
        _proxy.Signal();
        if (_isChecking && (actor is null ? client.IsStopped : !actor.IsStopped))
        {
            (_usesStoppedClient, _hasLateCall) = (_usesStoppedClient || actor is null, _hasLateCall || actor is not null);
            _proxy.Wake();
        }
    }

    /// <summary>Lets the stopped actors and the scenario finish, and disposes the scenario's objects.</summary>
    private void CleanUp(Task scenario)
    {
        var actors = Race?.Actors ?? [];
        foreach (var client in _proxy.Clients.Where(client => client.IsStopped))
        {
            client.CloseMultiplexers();
            client.Connections.ToList().ForEach(_proxy.Close);
        }

        foreach (var client in _proxy.Clients)
        {
            client.Release();
            _proxy.Listen(client, isListening: true);
        }

        _proxy.Gate.Open(includesStopped: true);
        actors.SelectMany(actor => actor.Accesses).ToList().ForEach(access => access.Turn.TrySetCanceled());
        _ended.TrySetCanceled();
        _proxy.ServeUnheld();
        Unwind([.. actors.Where(actor => actor.HasStarted)]);
        _waiter.Until(scenario, context.Options.HangTimeout);
        _ = scenario.Exception;
        if (!_owned.IsEmpty)
        {
            _ = WaitFor(() => Task.Run(DisposeOwnedAsync), context.Options.HangTimeout);
        }
    }

    /// <summary>Waits for the stopped actors to finish, and ends their virtual delays.</summary>
    private void Unwind(Actor[] actors)
    {
        VirtualTimer? FindDelay() => _proxy.Clock.Timers.Find(timer => timer is { Owner.IsFinished: false, IsTimeout: false });
        bool CanContinue() => Array.TrueForAll(actors, actor => actor.IsFinished) || FindDelay() is not null;
        for (var delays = 0; delays < MaxUnwindDelays && _waiter.Until(CanContinue, UnwindTimeout) && FindDelay() is { } delay; delays++)
        {
            delay.Fire();
        }
    }

    private async Task DisposeOwnedAsync()
    {
        while (_owned.TryPop(out var owned))
        {
            // Ignore disposal errors, which are expected if the object's client has crashed.
            await DisposeAsync(owned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        static Task DisposeAsync(object owned) => owned is IAsyncDisposable disposable
            ? Task.Run(() => disposable.DisposeAsync().AsTask())
            : Task.Run(((IDisposable)owned).Dispose);
    }
}
