using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using NodeAgent.Tests.Simulation.Runs;

namespace NodeAgent.Tests.Simulation;

/// <summary>Runs the simulator outside a test runner, for the <c>simulation</c> suite.</summary>
internal static class Program
{
    public static int Main(string[] args)
    {
        switch (args)
        {
            case ["trace", var seed]:
                var trace = new StringBuilder();
                var failure = Simulator.TryRun(int.Parse(seed), RandomRun.Run, trace);
                Console.WriteLine($"{trace}{failure ?? "passed"}");
                return failure is null ? 0 : 1;
            case ["seeds" or "find", var first, var count]:
                return RunSeeds(int.Parse(first), int.Parse(count), stopsAtFailure: args[0] == "find");
            default:
                Console.Error.WriteLine("Specify 'seeds FIRST COUNT', 'find FIRST COUNT' or 'trace SEED'.");
                return 2;
        }
    }

    private static int RunSeeds(int first, int count, bool stopsAtFailure)
    {
        var (start, runs, failures) = (Stopwatch.GetTimestamp(), 0, 0);
        var seeds = Partitioner.Create(Enumerable.Range(first, count), EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(seeds, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, (seed, loop) =>
        {
            Interlocked.Increment(ref runs);
            if (Simulator.TryRun(seed, RandomRun.Run) is { } failure)
            {
                Interlocked.Increment(ref failures);
                Console.WriteLine($"Seed {seed}: {failure}");
                if (stopsAtFailure)
                {
                    loop.Stop();
                }
            }
        });
        Console.WriteLine($"{runs - failures} seeds passed and {failures} failed in {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s");
        return failures == 0 ? 0 : 1;
    }
}
