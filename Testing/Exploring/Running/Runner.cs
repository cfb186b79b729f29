using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring.Running;

/// <summary>Executes the runs of a scenario, and owns the server and the other objects that outlive a run.</summary>
internal sealed class Runner(Func<ExplorerRun, Task> scenario, ExplorerOptions options, CancellationToken cancellationToken) : IDisposable
{
    private readonly ExecutionContext? _caller = ExecutionContext.Capture();
    private readonly long _start = TimeProvider.System.GetTimestamp();
    private readonly RunHistory _history = new();
    private SteppedServer? _server;

    public ExplorerOptions Options => options;

    public PoolWork Pool { get; } = new();

    public TimeSpan Elapsed => TimeProvider.System.GetElapsedTime(_start);

    public Run Execute(ISchedule schedule, int maxFaults, Mode mode) => Execute(schedule, maxFaults, mode, options, isTraced: false);

    /// <summary>Repeats a run slowly, and records its call sites.</summary>
    public (Run Run, string? Divergence) Repeat(ReplayToken token, Mode mode)
    {
        var schedule = new FixedSchedule(token.Choices);

        // Allow every fault and pause, so that a token works without the options that found it.
        var permissive = options with { Faults = ExplorerFaults.All, MaxPause = ExplorerOptions.MaxTime };
        var slow = mode.OrSlower(Pace.Slow) with { Sharing = token.Sharing };
        var run = Execute(schedule, token.Choices.Count(choice => choice.IsFault), slow, permissive, isTraced: true);
        return (run, schedule.Divergence);
    }

    public void Dispose()
    {
        Pool.Dispose();
        _server?.Dispose();
    }

    private Run Execute(ISchedule schedule, int maxFaults, Mode mode, ExplorerOptions effective, bool isTraced)
    {
        if (_server?.TryReset() != true)
        {
            _server?.Dispose();
            _server = null;
            _server = new SteppedServer();
        }

        var proxy = new Proxy(_server, Pool, isTraced ? scenario.Method.Module.Assembly : null);
        var waiter = new Waiter(proxy, mode, options.HangTimeout, cancellationToken);
        using var run = new Run(new(_server, proxy, waiter, effective, mode, _history), Start);
        run.Execute(scenario, schedule, maxFaults);
        return run;
    }

    /// <summary>Starts the user's code on the thread pool, with the culture and other ambient values of the test.</summary>
    private Task Start(Func<Task> code)
    {
        Task? started = null;
        void StartInContext(object? state)
        {
            Pool.Enter();
            started = Task.Run(code, CancellationToken.None);
        }

        ExecutionContext.Run(_caller ?? ExecutionContext.Capture()!, StartInContext, state: null);
        return started!;
    }
}
