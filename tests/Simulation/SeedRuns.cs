using System.Collections.Concurrent;
using Simulation.Checkers;
using Simulation.Mutants;

namespace Simulation;

/// <summary>Many lives, as many at once as there are processors.</summary>
internal sealed class SeedRuns(int first, int count)
{
    private readonly Lock _lock = new();
    private long _operations;
    private long _localReads;
    private long _unknown;
    private int _undecided;

    /// <summary>Makes the defect that the servers of a life have on purpose.</summary>
    public Func<Mutant> Mutant { get; init; } = () => Mutants.Mutant.None;

    /// <summary>The number of lives that passed.</summary>
    public int Passed { get; private set; }

    /// <summary>The seeds of lives in which something was found, and what.</summary>
    public SortedDictionary<int, string> Failed { get; } = [];

    /// <summary>The summary of what happened in all lives.</summary>
    public string Summary =>
        $"{_operations} operations, {_localReads} from near caches, {_unknown} with unknown outcome, {_undecided} histories undecided";

    /// <summary>Lives them.</summary>
    /// <param name="found">Told of each in which something was found.</param>
    /// <param name="mostFailures">The number of failures at which it ends.</param>
    public void Run(Action<int, string> found, int mostFailures = 20)
    {
        // One by one, so that the first seed that fails is found first.
        var seeds = Partitioner.Create(Enumerable.Range(first, count), EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(seeds, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (seed, loop) =>
        {
            var settings = new LifeSettings(seed) { Mutant = Mutant() };
            if (settings is { Mutant.NeedsCaches: true, HasCaches: false })
            {
                return;
            }

            var story = new LifeStory(settings);
            var problem = ProblemOf(story);
            lock (_lock)
            {
                _operations += story.History.Succeeded;
                _localReads += story.History.LocalReads;
                _unknown += story.History.Unknown;
                _undecided += story.Undecided;
                Passed += problem is null ? 1 : 0;
                if (problem is not null)
                {
                    Failed.Add(seed, problem);
                    found(seed, problem);
                    if (Failed.Count >= mostFailures)
                    {
                        loop.Stop();
                    }
                }
            }
        });
    }

    private static string? ProblemOf(LifeStory story)
    {
        try
        {
            story.Tell();
            return null;
        }
        catch (ViolationException problem)
        {
            return problem.Message;
        }
    }
}
