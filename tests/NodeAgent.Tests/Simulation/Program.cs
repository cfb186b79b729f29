using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Text;
using NodeAgent.Tests.Simulation.Runs;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Scripts;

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
            case ["seeds", var first, var count]:
                return RunSeeds(int.Parse(first), int.Parse(count));
            case ["rules", .. var names]:
                return Array.FindAll(names, IsNeeded).Length == names.Length ? 0 : 1;
            default:
                Console.Error.WriteLine("Specify 'seeds FIRST COUNT', 'rules NAME...' or 'trace SEED'.");
                return 2;
        }
    }

    /// <summary>Removes a rule from a copy of the agent that the suite has edited, and returns whether that makes a script fail.</summary>
    /// <param name="argument">The name of the rule, optionally followed by a colon and part of the name of the script to try first.</param>
    private static bool IsNeeded(string argument)
    {
        var (rule, hint) = (argument.Split(':')[0], argument.Split(':')[^1]);
        var failed = typeof(Script).Assembly.GetExportedTypes().Where(type => type.Namespace == typeof(Script).Namespace)
            .SelectMany(type => type.GetMethods()).Where(method => method.IsDefined(typeof(FactAttribute)))
            .OrderByDescending(method => method.Name.Contains(hint, StringComparison.Ordinal))
            .FirstOrDefault(method => Fails(method, rule) && !Fails(method, removedRule: null));
        Console.WriteLine($"{rule}: {failed?.Name ?? "NOT DETECTED"}");
        return failed is not null;
    }

    private static bool Fails(MethodInfo script, string? removedRule)
    {
        AppContext.SetData("RemovedRule", removedRule);
        try
        {
            script.CreateDelegate<Action>(Activator.CreateInstance(script.DeclaringType!))();
            return false;
        }
        catch (SimulationException)
        {
            return true;
        }
    }

    private static int RunSeeds(int first, int count)
    {
        var (start, failures) = (Stopwatch.GetTimestamp(), 0);
        var seeds = Partitioner.Create(Enumerable.Range(first, count), EnumerablePartitionerOptions.NoBuffering);
        Parallel.ForEach(seeds, new() { MaxDegreeOfParallelism = Environment.ProcessorCount }, seed =>
        {
            if (Simulator.TryRun(seed, RandomRun.Run) is { } failure)
            {
                Interlocked.Increment(ref failures);
                Console.WriteLine($"Seed {seed}: {failure}");
            }
        });
        Console.WriteLine($"{count - failures} seeds passed and {failures} failed in {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s");
        return failures == 0 ? 0 : 1;
    }
}
