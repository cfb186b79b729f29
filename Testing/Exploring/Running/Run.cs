using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Executes one run of a scenario, including the setup, the race, the assertions, and the cleanup.</summary>
/// <remarks>The scenario runs on the thread pool, and its calls to this class queue work for the scheduler's thread.</remarks>
internal sealed class Run : IDisposable
{
    private const string MissingRace = $"The scenario must call {nameof(ExplorerRun.RaceAsync)}, and await it.";

    /// <summary>The shortest timeout for the code before and after the race.</summary>
    private static readonly TimeSpan MinScenarioTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The time to wait for stopped actors to finish, so that they don't overlap with the next run.</summary>
    private static readonly TimeSpan UnwindTimeout = TimeSpan.FromMilliseconds(50);

    private readonly SteppedServer _server;
    private readonly ExplorerOptions _options;
    private readonly Assembly? _traced;
    private readonly Proxy _proxy;
    private readonly Waiter _waiter;
    private readonly ConcurrentStack<object> _owned = [];
    private readonly TaskCompletionSource<(Actor[] Actors, bool ReturnsFailures)> _requested = new();
    private readonly TaskCompletionSource<IReadOnlyList<ActorResult>> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isRacing;
    private volatile bool _isDisposed;
    private volatile bool _isChecking;
    private volatile bool _hasLateCall;
    private volatile bool _usesStoppedClient;

    /// <summary>Initializes a new instance.</summary>
    /// <param name="server">An empty server.</param>
    /// <param name="pool">The tracker for the exploration's thread pool work items.</param>
    /// <param name="options">The faults and the timeouts.</param>
    /// <param name="pace">How long to wait for background work.</param>
    /// <param name="traced">The assembly of the scenario if call sites are recorded; otherwise, null.</param>
    /// <param name="cancellationToken">A token to cancel the run.</param>
    public Run(
        SteppedServer server, PoolWork pool, ExplorerOptions options, Pace pace, Assembly? traced, CancellationToken cancellationToken)
    {
        (_server, _options, _traced, _proxy) = (server, options, traced, new Proxy(server));
        _waiter = new Waiter(_proxy, pool, pace, options.HangTimeout, cancellationToken);
    }

    /// <summary>Gets the race, or null if the scenario failed before it.</summary>
    public Race? Race { get; private set; }

    public IReadOnlyList<ActorResult> Results { get; private set; } = [];

    public Failure? Failure { get; set; }

    /// <summary>Gets a value indicating whether a fault made an actor fail, so that the rest of the scenario didn't run.</summary>
    public bool IsUnchecked { get; private set; }

    /// <summary>Gets a value indicating whether an actor called Redis after the race had ended.</summary>
    public bool HasLateCall => _hasLateCall;

    /// <summary>Gets the fastest pace that waits long enough for the background work in this run.</summary>
    public Pace NeededPace => _waiter.HasSeenLateWork || Race is { HasLateHandler: true } ? Pace.Slow
        : _waiter.HasSeenQueuedWork || Race is { HasBackgroundStep: true } ? Pace.Careful
        : Pace.Fast;

    /// <summary>Gets the actors that used the same client, or an empty list if there are none.</summary>
    public IReadOnlyList<Actor> Sharing => _proxy.Clients.Find(client => client.Users.Count > 1)?.Users ?? [];

    private TimeSpan ScenarioTimeout => _options.HangTimeout > MinScenarioTimeout ? _options.HangTimeout : MinScenarioTimeout;

    public Client CreateClient()
    {
        var client = new Client(_traced, OnCall);
        _proxy.Add(client);
        return client;
    }

    public void Own(object value) => _owned.Push(value);

    public Task<IReadOnlyList<ActorResult>> RaceAsync(Func<Task>[] actors, bool returnsFailures)
    {
        ArgumentNullException.ThrowIfNull(actors);
        if (actors.Length is 0 or > Choice.MaxActors || Array.IndexOf(actors, null) >= 0)
        {
            throw new ArgumentException($"Specify from 1 to {Choice.MaxActors} actors, none of which is null.", nameof(actors));
        }

        return _requested.TrySetResult(([.. actors.Select((body, index) => new Actor(index, body, _proxy.Wake))], returnsFailures))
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

        var access = new Access(state, _traced is null ? null : CallSite.Find(actor, _traced));
        actor.Accesses.Enqueue(access);
        _proxy.Signal();
        _proxy.Wake();
        return access.Turn.Task;
    }

    /// <summary>Runs the scenario.</summary>
    /// <param name="start">Starts the scenario on the thread pool.</param>
    /// <param name="schedule">Chooses the steps.</param>
    /// <param name="maxFaults">The maximum number of faults.</param>
    /// <param name="needsThreads">Whether each actor starts on a new thread.</param>
    /// <param name="behaviors">The command sequences of earlier runs. After a new one, the run waits for background work.</param>
    /// <exception cref="InvalidOperationException">The scenario uses the run incorrectly.</exception>
    public void Execute(Func<ExplorerRun, Task> start, ISchedule schedule, int maxFaults, bool needsThreads, HashSet<int> behaviors)
    {
        var scenario = start(new ExplorerRun(this));
        _waiter.Until(Task.WhenAny(scenario, _requested.Task), ScenarioTimeout);
        if (!_requested.Task.IsCompleted)
        {
            Failure = GetFailure(scenario, "before") ?? throw new InvalidOperationException(MissingRace);
            CleanUp(scenario);
            return;
        }

        var (actors, returnsFailures) = _requested.Task.Result;
        _waiter.Flush(client => !client.Calls.IsEmpty);
        (Race, _isRacing) = (new Race(actors, _server, _proxy, _waiter, _options), true);
        Race.Run(schedule, maxFaults, needsThreads);
        if (!Race.IsTooLong)
        {
            _waiter.WatchForQueuedWork(actors);
        }

        var known = behaviors.Count;
        behaviors.UnionWith(Race.Actors.Select(Race.GetBehavior));
        if (behaviors.Count > known)
        {
            _waiter.WatchForLateWork(actors);
        }

        Results = Array.ConvertAll(actors, RaceResults.GetResult);
        (_proxy.Resumed, _isRacing) = (null, false);
        if (scenario.IsCompleted)
        {
            throw new InvalidOperationException(MissingRace, scenario.Exception?.InnerException);
        }

        Failure = Race.IsTooLong ? null : RaceResults.FindFailure(Race, returnsFailures);
        IsUnchecked = Failure is null && !returnsFailures && Results.Any(result => !result.Succeeded);
        if (Failure is null && !IsUnchecked && !Race.IsTooLong)
        {
            // Wait for the clients to reconnect before the scenario checks the result.
            _proxy.ServeUnheld();
            _waiter.Flush(client => client.Users.Any(user => (user.Faults & ~ExplorerFaults.ErrorReply) != ExplorerFaults.None));
            _isChecking = true;
            _ended.SetResult(Results);
            _waiter.Until(scenario, ScenarioTimeout, () => _usesStoppedClient);
            _isChecking = false;
            Failure = GetFailure(scenario, "after");
        }

        CleanUp(scenario);
        if (_usesStoppedClient)
        {
            throw new InvalidOperationException(
                $"After {nameof(ExplorerRun.TryRaceAsync)}, the scenario used the connection of an actor that had crashed. "
                + "Check the result with a connection that no actor uses.");
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _ended.TrySetCanceled();
        _proxy.Dispose();

        // Objects remain only if the run was interrupted.
        _ = DisposeOwnedAsync();
    }

    private Failure? GetFailure(Task scenario, string when)
    {
        try
        {
            if (!scenario.IsCompleted)
            {
                return new(string.Create(
                    CultureInfo.InvariantCulture, $"The code {when} the race didn't finish within {ScenarioTimeout.TotalSeconds} s."));
            }

            scenario.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception exception)
        {
            return new($"The code {when} the race threw an exception.", exception);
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

        actors.SelectMany(actor => actor.Accesses).ToList().ForEach(access => access.Turn.TrySetCanceled());
        _ended.TrySetCanceled();
        _proxy.ServeUnheld();
        _waiter.Until(() => actors.All(actor => actor.IsFinished), UnwindTimeout);
        _waiter.Until(scenario, _options.HangTimeout);
        _ = scenario.Exception;
        if (!_owned.IsEmpty)
        {
            _waiter.Until(Task.Run(DisposeOwnedAsync), _options.HangTimeout);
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
