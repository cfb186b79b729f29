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
        var logs = Log.CreateDirectoryName(Product.Repository);
        int[] weights = [.. worlds.Select(world => Math.Max(1, Plan.ListMoves(world, options).Length))];
        var counts = Plan.Divide(options.Count ?? DefaultCount, weights);
        var sequences = Plan.Divide(options.Sequences ?? ((options.Count ?? DefaultCount) / 10), weights);
        var deadline = Wait.Now + TimeSpan.FromMinutes(options.Minutes ?? TimeSpan.FromDays(365).TotalMinutes);
        Console.WriteLine($"Testing {worlds.Length} topologies with --seed {options.Seed}");
        await Parallel.ForAsync(
            0,
            worlds.Length,
            new ParallelOptions { MaxDegreeOfParallelism = options.Parallel },
            async (index, _) => await RunWorkerAsync(new(options, $"{worlds[index]}", product, from, logs)
            {
                Count = counts[index],
                Sequences = sequences[index],

                // Leave an equal share of the remaining time to the topologies that haven't started.
                TimeLimit = (deadline - Wait.Now) * Math.Min(1, (double)options.Parallel / (worlds.Length - index)),
            }));
        return _report.PrintSummary();
    }

    private World[] SelectWorlds()
    {
        World[] worlds = options.Rerun is { } test
            ? [World.Parse(test)]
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

        if (!await Worker.StartAsync<Result>(assignment, _report.Add))
        {
            _report.AddCrash(assignment.World);
        }
    }
}
