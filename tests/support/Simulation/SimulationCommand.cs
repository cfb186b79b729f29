using System.Diagnostics;
using System.Globalization;
using RaftNode.Store.Tables;
using Simulation.Checkers;
using Simulation.Mutants;

namespace Simulation;

/// <summary>Implements the simulator's command-line interface.</summary>
internal sealed class SimulationCommand(string[] arguments)
{
    /// <summary>The fixed SipHash key. Hash values must be the same in every process for a seed to be reproducible.</summary>
    private const ulong HashKey = 0x5eed;

    /// <summary>The number of seeds to try before a mutant is reported as undetected.</summary>
    private const int MutantSeeds = 1000;

    private const string Usage = """
        dotnet run -c Release --project tests/support/Simulation -- --seed 123 [--trace]   run one deterministic simulation
                                                            --seeds 10000 [--from 0]   run a range of seeds
                                                            --mutants [part of a name]   verify that each injected bug is detected
        Add --mutant "NAME" to --seed or --seeds to inject one of these bugs.
        """;

    /// <summary>
    /// Sets the fixed hash key that makes runs reproducible across processes. Call this method before running any simulation.
    /// </summary>
    public static void Prepare() => AppContext.SetData(SipHash.KeyName, HashKey);

    /// <summary>Runs the command specified by the command-line arguments.</summary>
    /// <returns>The process exit code, which is 0 on success.</returns>
    public int Run()
    {
        Prepare();
        if (GetIntOption("--seed") is { } seed)
        {
            return RunOne(seed);
        }

        if (GetIntOption("--seeds") is { } count)
        {
            return RunMany(GetIntOption("--from") ?? 0, count);
        }

        if (arguments.Contains("--mutants"))
        {
            return RunMutants();
        }

        Console.Error.WriteLine(Usage);
        return 2;
    }

    private int RunOne(int seed)
    {
        var run = new SimulationRun(
            new SimulationSettings(seed) { Mutant = MakeMutant(), Trace = arguments.Contains("--trace") ? Console.Out : null });
        try
        {
            run.Run();
            Console.WriteLine($"seed {seed}: {run.Summary}");
            return 0;
        }
        catch (ViolationException error)
        {
            Console.WriteLine($"seed {seed}: {error.Message}\n{run.Summary}");
            return 1;
        }
    }

    private int RunMany(int first, int count)
    {
        var start = Stopwatch.GetTimestamp();
        var runs = new SeedRunner(first, count) { Mutant = MakeMutant };
        runs.Run((seed, error) =>
            Console.WriteLine($"seed {seed}: {error}\nTo reproduce: {FormatCommand(seed, GetOption("--mutant"))} --trace"));
        Console.WriteLine($"{runs.Summary}, in {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s");
        Console.WriteLine($"{runs.Passed} passed, {runs.Failed.Count} failed");
        return runs.Failed.Count == 0 ? 0 : 1;
    }

    private int RunMutants()
    {
        var chosen = AllMutants.List.Where(mutant => mutant.Name.Contains(GetOption("--mutants") ?? "", StringComparison.Ordinal)).ToList();
        var width = AllMutants.List.Max(mutant => mutant.Name.Length);
        var found = chosen.Count(mutant =>
        {
            var seed = Find(mutant.Make, out var error);
            Console.WriteLine($"{mutant.Name.PadRight(width)}  {(seed is null ? "  -" : $"{seed,3}")}  {error}");
            return seed is not null;
        });
        Console.WriteLine(
            $"To reproduce, use the mutant's seed in: {FormatCommand(0, "NAME")}\n{found} passed, {chosen.Count - found} failed");
        return found > 0 && found == chosen.Count ? 0 : 1;
    }

    /// <summary>
    /// Searches for the first seed that fails with the mutant, and verifies that the same seed passes without the mutant.
    /// </summary>
    /// <returns>The seed, or <see langword="null"/> if the mutant wasn't detected.</returns>
    private static int? Find(Func<Mutant> make, out string error)
    {
        var runs = new SeedRunner(first: 0, MutantSeeds) { Mutant = make };
        runs.Run((_, _) => { }, maxFailures: 1);
        if (runs.Failed.Count == 0)
        {
            error = $"NOT detected in {MutantSeeds} runs";
            return null;
        }

        (var seed, error) = runs.Failed.First();
        error = error.Split('\n')[0];
        if (make().NeedsCaches && !error.StartsWith("I2", StringComparison.Ordinal))
        {
            error = $"NOT detected as a stale read: seed {seed}: {error}";
            return null;
        }

        var baseline = new SeedRunner(seed, count: 1);
        baseline.Run((_, _) => { });
        if (baseline.Passed == 1)
        {
            return seed;
        }

        error = $"NOT detected: seed {seed} also fails without the mutant: {baseline.Failed[seed]}";
        return null;
    }

    private static string FormatCommand(int seed, string? mutant) =>
        $"dotnet run -c Release --project tests/support/Simulation -- --seed {seed}{(mutant is null ? "" : $" --mutant \"{mutant}\"")}";

    private Mutant MakeMutant() => GetOption("--mutant") is { } name ? AllMutants.Find(name)() : Mutant.None;

    private int? GetIntOption(string option) => GetOption(option) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : null;

    private string? GetOption(string option) =>
        Array.IndexOf(arguments, option) is >= 0 and var at && at + 1 < arguments.Length ? arguments[at + 1] : null;
}
