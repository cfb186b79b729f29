using System.Globalization;
using RaftNode.Store.Memory;
using RedisTopologies.Testing.Exploring.Clients;
using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;
using RedisTopologies.Testing.Exploring.Verdicts;

namespace RedisTopologies.Testing.Exploring;

/// <summary>Searches or replays a scenario on a new thread, which runs both the scheduler and the server.</summary>
internal static class Exploration
{
    /// <summary>The stack size of the thread that runs the server, which limits how deeply scripts can nest.</summary>
    private const int StackBytes = 8 << 20;

    /// <summary>The number of pool threads that start without a delay. A call can block one while it waits for its turn.</summary>
    private const int MinThreads = 32;

    public static Task<ExplorationResult> RunAsync(Func<ExplorerRun, Task> scenario, ExplorerOptions options, CancellationToken token)
    {
        ThreadPool.GetMinThreads(out var workers, out var completions);
        ThreadPool.SetMinThreads(Math.Max(workers, MinThreads), completions);
        var runner = new Runner(scenario, options, token);
        var result = new TaskCompletionSource<ExplorationResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Start, StackBytes) { IsBackground = true, Name = "Redis explorer" }.UnsafeStart();
        return result.Task;

        void Start()
        {
            try
            {
                result.SetResult(ClientHooks.Listen(() => Explore(runner)));
            }
            catch (Exception failure)
            {
                result.SetException(failure);
            }
        }
    }

    private static ExplorationResult Explore(Runner runner)
    {
        CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
        Heap.UseSeparateCounter();
        using (runner)
        {
            // Track the work that the scheduler's thread queues, such as the continuation of AccessAsync.
            runner.Pool.Enter();
            return runner.Options.Replay is { } token
                ? Replay(runner, ReplayToken.Parse(token))
                : Verdict.ForSearch(SearchRetries.Execute(runner), runner.Options);
        }
    }

    private static ExplorationResult Replay(Runner runner, ReplayToken token)
    {
        // The replayed run comes first, so that it's the one that reaches a breakpoint.
        var mode = new Mode(Pace.Slowest, HasWaits: token.Sharing.HasFlag(Sharing.Lock));
        var (run, divergence) = runner.Repeat(token, mode);

        // A token doesn't say how long to wait for an idle actor, so try the other modes if the steps don't match.
        foreach (var other in new[] { mode with { HasWaits = !mode.HasWaits }, mode with { HasDelays = true } })
        {
            (run, divergence) = divergence is null || run.Race is null ? (run, divergence) : runner.Repeat(token, other);
        }

        if (run.Failure is null && divergence is null && run.Race!.Keys.Any(key => key.IsPermanent))
        {
            SerialRuns.Execute(runner, run.Mode with { Pace = Pace.Slow }).CheckExpirations(run);
        }

        return Verdict.ForReplay(run, divergence);
    }
}
