using System.Diagnostics;
using System.Globalization;
using RaftNode.Store.Memory;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Server;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Performs the runs of a scenario: first with one actor at a time, then in every order, and then with faults.</summary>
internal sealed class Exploration(Func<ExplorerRun, Task> scenario, ExplorerOptions options, CancellationToken cancellationToken)
    : IDisposable
{
    /// <summary>The stack size of the thread that runs the server, which limits how deeply scripts can nest.</summary>
    private const int StackBytes = 8 << 20;

    /// <summary>
    /// The number of pool threads that start without a delay. Synchronous calls block one each while they wait for a turn.
    /// </summary>
    private const int MinThreads = 32;

    /// <summary>The number of runs after a failure in which the search looks for a shorter one.</summary>
    private const int ShorteningRuns = 40;

    /// <summary>The number of characters that a message shows of a list of steps.</summary>
    private const int MaxListLength = 200;

    /// <summary>The time after a failure in which the search looks for a shorter one.</summary>
    private static readonly TimeSpan ShorteningTime = TimeSpan.FromSeconds(10);

    private readonly ExecutionContext? _caller = ExecutionContext.Capture();
    private readonly long _start = TimeProvider.System.GetTimestamp();
    private readonly HashSet<int> _behaviors = [];
    private readonly PoolWork _pool = new();
    private SteppedServer? _server;
    private Coverage _coverage = new(Pace.Fast);
    private ExpirationCheck _expirations = new();
    private string? _divergence;
    private bool _hasSynchronousActor;

    private TimeSpan Elapsed => TimeProvider.System.GetElapsedTime(_start);

    private bool IsOverBudget => _coverage.Runs >= options.MaxRuns || (Elapsed > options.MaxDuration && !Debugger.IsAttached);

    /// <summary>Explores a scenario on a new thread, which runs both the scheduler and the server.</summary>
    public static Task<ExplorationResult> RunAsync(Func<ExplorerRun, Task> scenario, ExplorerOptions options, CancellationToken token)
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
        var exploration = new Exploration(scenario, options, token);
        var result = new TaskCompletionSource<ExplorationResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Explore, StackBytes) { IsBackground = true, Name = "Redis explorer" }.UnsafeStart();
        return result.Task;

        void Explore()
        {
            CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
            Heap.UseSeparateCounter();

            // Track the work that the scheduler's thread queues, such as the continuation of AccessAsync.
            exploration._pool.Enter();
            try
            {
                result.SetResult(ClientHooks.Listen(() =>
                {
                    using (exploration)
                    {
                        return options.Replay is { } replayed ? exploration.Replay(replayed) : exploration.Search();
                    }
                }));
            }
            catch (Exception failure)
            {
                result.SetException(failure);
            }
        }
    }

    public void Dispose()
    {
        _pool.Dispose();
        _server?.Dispose();
    }

    private static Choice[] GetChoices(Run run) => [.. run.Race?.Steps.Select(step => step.Choice) ?? []];

    /// <summary>Returns the number of steps in a run, and then how often the turn passes to another actor.</summary>
    private static (int Steps, int Switches) GetLength(Run run) => GetChoices(run) is var choices
        ? (choices.Length, choices.Zip(choices.Skip(1)).Count(pair => pair.First.Actor != pair.Second.Actor))
        : default;

    /// <summary>Compares the search's first run with the very first run, which made the same choices unless an actor stalled.</summary>
    private static string? Compare(Run first, Run repeated)
    {
        static string Describe(Run run) => string.Join(", ", run.Race?.Steps.Select(step => $"{step.Choice} {step.Footprint.Name}") ?? []);
        return first.Race!.Stalled.Count > 0 || Describe(first) == Describe(repeated)
            ? null
            : $"A run had the steps [{Text.Shorten(Describe(repeated), MaxListLength)}] "
                + $"instead of [{Text.Shorten(Describe(first), MaxListLength)}].";
    }

    /// <summary>Searches at the fastest pace that may work, and starts again at a slower one if the runs aren't repeatable.</summary>
    private ExplorationResult Search()
    {
        var (serial, unconfirmed, divergence) = (RunSerially(Pace.Slow), default(Run), default(string));
        for (var pace = serial.Select(run => run.NeededPace).MaxBy(pace => pace.Quiet); pace is not null; pace = pace.Slower)
        {
            (_coverage, _divergence) = (new(pace), null);
            serial.ForEach(_coverage.Add);
            var ignoresDivergence = options.AllowInconclusive && pace != Pace.Fast;
            var (failed, isComplete) = serial[^1].Failure is null
                ? SearchAllOrders(serial[0], pace, ignoresDivergence)
                : (serial[^1], false);
            divergence = _divergence ?? (isComplete ? null : divergence);
            if (failed is not null && CheckExpirations(Repeat(GetChoices(failed), pace, out _)) is { Failure: not null } confirmed)
            {
                // Repeat the first run. If it now fails too, the cause is state that leaks between runs, not a race.
                return failed == serial[0] || Execute(new FixedSchedule([]), options, maxFaults: 0, Pace.Slow).Failure is not { } leak
                    ? Fail(confirmed, isRepeatable: true)
                    : ReportDivergence(failed: null, $"The first run passed, but failed when it was repeated: {leak.Summary}");
            }

            // If a failure can't be reproduced, background work may have needed more time, so retry at a slower pace.
            unconfirmed = failed ?? (isComplete && _divergence is null ? null : unconfirmed);
            if (failed is null && (_divergence is null || ignoresDivergence))
            {
                return unconfirmed is null && divergence is null ? Conclude(isComplete) : ReportDivergence(unconfirmed, divergence);
            }

            serial = serial[^1].Failure is null ? serial : RunSerially(Pace.Slowest);
        }

        return ReportDivergence(unconfirmed, divergence);
    }

    /// <summary>Runs the actors one at a time, starting with each in turn. These runs show which keys are meant to expire.</summary>
    private List<Run> RunSerially(Pace pace)
    {
        List<Run> runs = [];
        _expirations = new();
        do
        {
            runs.Add(Execute(new FixedSchedule([], runs.Count), options, maxFaults: 0, pace));
            _expirations.AddSerialRun(runs[^1].Race?.Expirations ?? new());
        }
        while (runs[^1] is { Failure: null, Race: { IsTooLong: false } race } && runs.Count < race.Actors.Count);
        return runs;
    }

    /// <summary>Searches with no fault, and then with one more at a time. Returns the shortest failure that it finds.</summary>
    private (Run? Failed, bool IsComplete) SearchAllOrders(Run firstRun, Pace pace, bool ignoresDivergence)
    {
        List<Run> failures = [];
        var (lastRun, deadline) = (int.MaxValue, TimeSpan.MaxValue);
        for (var faults = 0; faults <= (options.Faults == ExplorerFaults.None ? 0 : options.MaxFaults) && failures.Count == 0; faults++)
        {
            var search = new DepthFirstSearch(options.Reduces);
            for (var hasNext = true; hasNext;)
            {
                // Ignore divergence while looking for a shorter failure, so that the reported trace doesn't depend on timing.
                if (IsOverBudget || _coverage.HasLongRun || _coverage.Runs >= lastRun || Elapsed > deadline
                    || (_divergence is not null && !ignoresDivergence && failures.Count == 0))
                {
                    return (failures.MinBy(GetLength), false);
                }

                var run = CheckExpirations(Execute(search, options, faults, pace));
                (hasNext, _divergence) = (search.MoveNext(), _divergence ?? search.Divergence);
                _divergence ??= faults == 0 && _coverage.Runs == firstRun.Race!.Actors.Count ? Compare(firstRun, run) : null;
                _coverage.Add(run);
                failures.AddRange(run.Failure is null ? [] : [run]);
                if (failures is [var first] && first == run)
                {
                    // Each further hang would take as long as the timeout.
                    lastRun = _coverage.Runs + (run.Race is { Hung.Count: > 0 } ? 0 : ShorteningRuns);
                    deadline = Elapsed + ShorteningTime;
                }
            }
        }

        return (failures.MinBy(GetLength), true);
    }

    /// <summary>Repeats a run slowly, and records its call sites.</summary>
    private Run Repeat(Choice[] choices, Pace pace, out string? divergence)
    {
        var schedule = new FixedSchedule(choices);
        var faults = choices.Aggregate(ExplorerFaults.None, (all, choice) => all | choice.Fault);
        var maxFaults = choices.Count(choice => choice.IsFault);
        var run = Execute(schedule, options with { Faults = faults }, maxFaults, pace.OrSlower(Pace.Slow), isTraced: true);
        divergence = schedule.Divergence;
        return run;
    }

    private ExplorationResult Replay(string token)
    {
        // The replayed run comes first, so that it's the one that reaches a breakpoint.
        var run = Repeat(Choice.Parse(token), Pace.Slowest, out var divergence);
        if (run.Failure is null && divergence is null && options.CheckExpirations && run.Race!.Expirations.Permanent.Count > 0)
        {
            RunSerially(Pace.Slow);
            CheckExpirations(run);
        }

        _coverage.Add(run);
        const string advice = $"To search all runs, remove {nameof(ExplorerOptions)}.{nameof(ExplorerOptions.Replay)}.";
        return divergence is not null && run.Race is not null
                ? Report(ExplorationOutcome.NotDeterministic, $"The token doesn't match the scenario. {divergence} {advice}")
            : run.Failure is not null ? Fail(run, isRepeatable: true)
            : Report(ExplorationOutcome.Incomplete, $"The replayed run passed. {advice}\n\n{Trace.Write(run.Race!, run.Results)}");
    }

    private Run Execute(ISchedule schedule, ExplorerOptions effective, int maxFaults, Pace pace, bool isTraced = false)
    {
        if (_server?.TryReset() != true)
        {
            _server?.Dispose();
            _server = null;
            _server = new SteppedServer();
        }

        using var run = new Run(_server, _pool, effective, pace, isTraced ? scenario.Method.Module.Assembly : null, cancellationToken);
        run.Execute(Start, schedule, maxFaults, needsThreads: _hasSynchronousActor || schedule is FixedSchedule, _behaviors);
        _hasSynchronousActor |= run.Race is { HasSynchronousActor: true };
        _divergence ??= run.HasLateCall || run.NeededPace.Quiet > pace.Quiet
            ? "An actor's background work sent a command after the race."
            : null;
        return run;
    }

    /// <summary>Starts the scenario on the thread pool, with the culture and other ambient values of the test.</summary>
    private Task Start(ExplorerRun run)
    {
        Task? started = null;
        void StartInContext(object? state)
        {
            _pool.Enter();
            started = Task.Run(() => scenario(run), CancellationToken.None);
        }

        ExecutionContext.Run(_caller ?? ExecutionContext.Capture()!, StartInContext, state: null);
        return started!;
    }

    private Run CheckExpirations(Run run)
    {
        run.Failure ??= run.Race is { IsTooLong: false } race && _expirations.FindProblem(race.Expirations) is { } text ? new(text) : null;
        return run;
    }

    private ExplorationResult Conclude(bool isComplete) => _coverage.Obstacle is var (outcome, text) ? Report(outcome, text)
        : isComplete ? Report(ExplorationOutcome.Passed, text: null)
        : Report(
            ExplorationOutcome.Incomplete,
            "No run failed, but the search stopped before it was complete. Make the actors do less, select fewer faults, or increase "
            + $"{nameof(ExplorerOptions)}.{(_coverage.Runs >= options.MaxRuns ? nameof(options.MaxRuns) : nameof(options.MaxDuration))}.");

    /// <summary>Reports a scenario that isn't deterministic. If a run failed, that failure is reported instead.</summary>
    private ExplorationResult ReportDivergence(Run? failed, string? divergence) => failed is not null
        ? Fail(failed, isRepeatable: false)
        : Report(
            ExplorationOutcome.NotDeterministic,
            $"The scenario isn't deterministic. {divergence} Check it for random numbers, background work, concurrent commands in one "
            + "actor, and state that survives from one run to the next."
            + (options.AllowInconclusive ? null : $" To search anyway, set {nameof(options.AllowInconclusive)}."));

    private ExplorationResult Report(ExplorationOutcome outcome, string? text)
    {
        var summary = text is null
            ? $"The exploration passed. The search was complete after {CountRuns()}."
            : $"The exploration is inconclusive after {CountRuns()}. {text}";
        const string untracked = "The explorer stopped waiting for some tasks on the thread pool, so it may have missed their commands.";
        IReadOnlyList<string> warnings = _pool.HasAbandonedWork ? [.. _coverage.Warnings, untracked] : _coverage.Warnings;
        return new(outcome, _coverage.Runs, warnings, string.Join('\n', warnings.Prepend(summary)));
    }

    private ExplorationResult Fail(Run run, bool isRepeatable)
    {
        var (failure, token) = (run.Failure!, Choice.Format(GetChoices(run)));
        string?[] paragraphs =
        [
            $"The exploration failed after {CountRuns()}. {failure.Text}",
            failure.Exception is null ? null : failure.Summary,
            run.Race is null ? null : Trace.Write(run.Race, run.Results),
            run.Race is null ? null
                : isRepeatable ? $"To repeat this run, pass new {nameof(ExplorerOptions)} {{ {nameof(options.Replay)} = \"{token}\" }}."
                : $"The run {token} didn't fail when it was repeated, so the scenario isn't deterministic.",
        ];
        return new(ExplorationOutcome.Failed, _coverage.Runs, [], string.Join("\n\n", paragraphs.OfType<string>()))
        {
            Token = token,
            Exception = failure.Exception,
        };
    }

    private string CountRuns() => _coverage.Runs == 1 ? "1 run" : $"{_coverage.Runs:N0} runs";
}
