using RedisLib;
using RedisTopologies.Testing.Exploring.Running;
using StackExchange.Redis;

namespace RedisTopologies.Testing;

/// <summary>Represents one run of a scenario in <see cref="RedisExplorer.ExploreAsync"/>.</summary>
public sealed class ExplorerRun
{
    private readonly Run _run;

    internal ExplorerRun(Run run) => _run = run;

    /// <summary>Gets a clock that the explorer controls. Its delays take no real time, and keys expire according to it.</summary>
    /// <remarks>
    /// The end of an actor's delay is a step, which is tried before and after the steps of the other actors. A timeout elapses only when
    /// nothing else can happen first. A timer that's created outside the actors fires when the clock passes it, and isn't reordered.
    /// </remarks>
    public TimeProvider TimeProvider => _run.GetClock();

    /// <summary>Connects a new StackExchange.Redis client, which is closed when the run ends.</summary>
    /// <remarks>A client represents one instance of an app. Actors can share it, and then crash together.</remarks>
    public async Task<IConnectionMultiplexer> ConnectAsync() =>
        await ConnectionMultiplexer.ConnectAsync($"{_run.CreateClient().Endpoint}").ConfigureAwait(false);

    /// <summary>Creates a connection string for a library that creates its own client. Actors can share that client.</summary>
    /// <remarks>StackExchange.Redis clients that use the string are closed when the run ends.</remarks>
    public string CreateConnectionString() => $"{_run.CreateClient(isLazy: true).Endpoint}";

    /// <summary>Creates the options for a RedisLib connection. Dispose the connection, for example with <see cref="Own"/>.</summary>
    public RedisOptions CreateOptions() => _run.CreateClient().Options;

    /// <summary>Registers an object to be disposed when the run ends. Objects are disposed in reverse order.</summary>
    /// <typeparam name="T">A type that implements <see cref="IDisposable"/> or <see cref="IAsyncDisposable"/>.</typeparam>
    /// <param name="value">The object.</param>
    /// <returns>The same object.</returns>
    public T Own<T>(T value)
    {
        _run.Own(value is IDisposable or IAsyncDisposable
            ? value
            : throw new ArgumentException("The object isn't disposable.", nameof(value)));
        return value;
    }

    /// <summary>Adds a check that runs after the race in every run, including those in which an actor failed or crashed.</summary>
    /// <param name="invariant">
    /// A callback that throws if the data is wrong. It receives a new client, because the clients of a crashed actor can't be used.
    /// </param>
    /// <exception cref="InvalidOperationException">The race has already started.</exception>
    public void AddInvariant(Func<IConnectionMultiplexer, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(invariant);
        _run.AddInvariant(async () => await invariant(await ConnectAsync().ConfigureAwait(false)).ConfigureAwait(false));
    }

    /// <summary>Runs the actors in the order that the explorer chooses, and returns if all of them succeed.</summary>
    /// <remarks>
    /// If a fault makes an actor fail, the run ends without returning to the scenario. To check those runs too, call
    /// <see cref="AddInvariant"/> first, or use <see cref="TryRaceAsync"/>. Any other exception in an actor fails the exploration.
    /// </remarks>
    /// <param name="actors">From 1 to 8 operations, which traces call A, B, and so on.</param>
    /// <exception cref="InvalidOperationException">The run already had a race.</exception>
    public Task RaceAsync(params Func<Task>[] actors) => _run.RaceAsync(actors, returnsFailures: false);

    /// <summary>Runs the actors in the order that the explorer chooses, and returns their results even if some of them fail.</summary>
    /// <remarks>
    /// The connections of an actor that has crashed can't be used, so use another one afterward. An assertion of a test framework that
    /// fails inside an actor still fails the exploration.
    /// </remarks>
    /// <inheritdoc cref="RaceAsync" path="/*[self::param or self::exception]"/>
    /// <returns>The result of each actor, in order.</returns>
    public Task<IReadOnlyList<ActorResult>> TryRaceAsync(params Func<Task>[] actors) => _run.RaceAsync(actors, returnsFailures: true);

    /// <summary>
    /// Declares that the calling actor is about to use state outside Redis, such as a database, and waits for its turn. Before and after
    /// the race, this method returns immediately.
    /// </summary>
    /// <param name="state">The name of the state. Accesses with the same name are tried in every order.</param>
    public Task AccessAsync(string state)
    {
        ArgumentException.ThrowIfNullOrEmpty(state);
        return _run.AccessAsync(state);
    }
}
