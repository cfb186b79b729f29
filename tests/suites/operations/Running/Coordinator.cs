using System.Text.Json;
using Operations.Cases;
using Operations.Deployments;

namespace Operations.Running;

/// <summary>Splits the requested cases among the topologies, and tests each topology in its own worker process.</summary>
internal sealed class Coordinator(Options options)
{
    /// <summary>The default number of interrupted operations, which fits in the nightly workflow's time limit.</summary>
    private const int DefaultCount = 300;

    private readonly Report _report = new(options);

    /// <summary>Runs the suite, and returns whether it passed.</summary>
    public async Task<bool> RunAsync()
    {
        var worlds = SelectWorlds();
        if (worlds.Length == 0)
        {
            Console.WriteLine("No installed server has an operation that matches the options.");
            return false;
        }

        var product = await Product.BuildAsync(options.Checkout);
        var from = options.From is null ? null : await Product.BuildAsync(options.From);
        var logs = $"{Product.Repository}/artifacts/operations/logs/{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}";
        int[] weights = [.. worlds.Select(world => Math.Max(1, Plan.ListMoves(world, options).Length))];
        var counts = Plan.Divide(options.Count ?? DefaultCount, weights);
        var sequences = Plan.Divide(options.Sequences ?? ((options.Count ?? DefaultCount) / 10), weights);
        var deadline = Wait.Now + TimeSpan.FromMinutes(options.Minutes ?? TimeSpan.FromDays(365).TotalMinutes);
        Console.WriteLine($"Testing {worlds.Length} topologies with --seed {options.Seed}");
        var parallel = options.Measures ? 1 : options.Parallel;
        await Parallel.ForAsync(
            0,
            worlds.Length,
            new ParallelOptions { MaxDegreeOfParallelism = parallel },
            async (index, _) => await RunWorkerAsync(new(options, $"{worlds[index]}", product, from, logs)
            {
                Count = counts[index],
                Sequences = sequences[index],

                // Leave an equal share of the remaining time to the topologies that haven't started.
                TimeLimit = (deadline - Wait.Now) * Math.Min(1, (double)parallel / (worlds.Length - index)),
            }));
        return _report.PrintSummary();
    }

    private World[] SelectWorlds()
    {
        World[] worlds = options.Rerun is { } test ? [World.Parse(test)]
            : options.Measures ? [.. World.All.Where(world => world.Settings == "default" && options.Selects($"{world}"))]
            : [.. World.All.Where(world => Plan.ListMoves(world, options).Length > 0)];
        foreach (var server in worlds.Where(world => world.ServerDirectory is null).Select(world => world.Server).Distinct())
        {
            Console.WriteLine($"{server} SKIPPED: The server isn't installed");
        }

        new Random(options.Seed).Shuffle(worlds);
        return [.. worlds.Where(world => world.ServerDirectory is not null)];
    }

    private async Task RunWorkerAsync(Assignment assignment)
    {
        if (assignment.TimeLimit <= TimeSpan.Zero)
        {
            Console.WriteLine($"{assignment.World} SKIPPED: The time limit has passed");
            return;
        }

        using var worker = Processes.Start(Worker.GetCommand(assignment), line =>
        {
            if (!line.StartsWith('{'))
            {
                Console.WriteLine($"{assignment.World}: {line}");
            }
            else if (options.Measures)
            {
                _report.Add(JsonSerializer.Deserialize<Figure>(line)!);
            }
            else
            {
                _report.Add(JsonSerializer.Deserialize<Result>(line)!);
            }
        });
        await worker.WaitForExitAsync();
        if (worker.ExitCode != 0)
        {
            _report.AddCrash(assignment.World);
        }
    }
}
