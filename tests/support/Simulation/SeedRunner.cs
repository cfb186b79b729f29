using System.Collections.Concurrent;
using Simulation.Checkers;
using Simulation.Mutants;

namespace Simulation;

/// <summary>Runs the simulation for a range of seeds in parallel, using one thread per processor.</summary>
internal sealed class SeedRunner(int first, int count)
{
    private readonly Lock _lock = new();
    private long _operations;
    private long _localReads;
    private long _unknown;
    private int _undecided;

    /// <summary>Gets the factory that creates the injected bug for each run.</summary>
    public Func<Mutant> Mutant { get; init; } = () => Mutants.Mutant.None;

    /// <summary>Gets the number of runs that passed.</summary>
    public int Passed { get; private set; }

    /// <summary>Gets the failure message of each failed run, keyed by seed.</summary>
    public SortedDictionary<int, string> Failed { get; } = [];

    /// <summary>Gets a one-line summary of the statistics across all runs.</summary>
    public string Summary =>
        $"{_operations} operations, {_localReads} from near caches, {_unknown} with unknown outcome, {_undecided} histories undecided";

    /// <summary>Runs the simulation for each seed.</summary>
    /// <param name="onFailure">The callback that receives the seed and error message of each failed run.</param>
    /// <param name="maxFailures">The number of failures after which no more runs are started.</param>
    public void Run(Action<int, string> onFailure, int maxFailures = 20)
    {
        // Hand out seeds one at a time so that the lowest failing seed is found first.
        var seeds = Partitioner.Create(Enumerable.Range(first, count), EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(seeds, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (seed, loop) =>
        {
            var settings = new SimulationSettings(seed) { Mutant = Mutant() };
            if (settings is { Mutant.NeedsCaches: true, HasCaches: false })
            {
                return;
            }

            var run = new SimulationRun(settings);
            var error = RunAndGetError(run);
            lock (_lock)
            {
                _operations += run.History.Succeeded;
                _localReads += run.History.LocalReads;
                _unknown += run.History.Unknown;
                _undecided += run.Undecided;
                Passed += error is null ? 1 : 0;
                if (error is not null)
                {
                    Failed.Add(seed, error);
                    onFailure(seed, error);
                    if (Failed.Count >= maxFailures)
                    {
                        loop.Stop();
                    }
                }
            }
        });
    }

    private static string? RunAndGetError(SimulationRun run)
    {
        try
        {
            run.Run();
            return null;
        }
        catch (ViolationException error)
        {
            return error.Message;
        }
    }
}
