using System.Text.Json;
using Operations.Cases;
using Operations.Deployments;
using Operations.Deployments.Published;

namespace Operations.Running;

/// <summary>
/// Tests one topology, in a process that has its own network, mount and PID namespaces. Each result is printed as a line of JSON.
/// </summary>
internal sealed class Worker(Assignment assignment)
{
    public const string Command = "--worker";

    /// <summary>The minimum number of faults per operation, which keeps the undisturbed runs from using most of the time.</summary>
    private const int MinFaultsPerOperation = 4;

    private const string Setup = $"mount -t tmpfs none /run && mkdir {Deployment.Work}\n{Network.Setup}";

    private readonly World _world = World.Parse(assignment.World);
    private readonly CaseRunner _runner = new(assignment.Product, assignment.From);

    private bool HasTime => Wait.Now < assignment.TimeLimit;

    /// <summary>Starts a worker, passes each of its results to a callback, and returns whether it exited normally.</summary>
    public static async Task<bool> StartAsync<T>(Assignment assignment, Action<T> onResult)
    {
        // The shell stays as the first process, so that it reaps orphans.
        string[] command =
        [
            "unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", $"{Setup}\n\"$@\"; exit", "sh",
            Processes.Dotnet, typeof(Worker).Assembly.Location, Command, JsonSerializer.Serialize(assignment),
        ];
        using var worker = Processes.Start(command, line =>
        {
            if (line is ['{', ..] or ['[', '{', ..])
            {
                onResult(JsonSerializer.Deserialize<T>(line)!);
            }
            else
            {
                Console.WriteLine($"{assignment.World}: {line}");
            }
        });
        await worker.WaitForExitAsync();
        return worker.ExitCode == 0;
    }

    /// <summary>Runs the assignment. The kernel ends all remaining processes when the worker exits.</summary>
    public async Task RunAsync()
    {
        if (Processes.GetChildren(1) is not [var only] || only != Environment.ProcessId)
        {
            throw new InvalidOperationException("A worker must run in its own namespaces.");
        }

        if (assignment.Trial is { } trial)
        {
            Console.WriteLine(JsonSerializer.Serialize(await trial.RunAsync(_world, assignment.Product, assignment.Logs)));
        }
        else if (assignment.Options.Rerun is { } text)
        {
            await RunAsync(Case.Parse(text));
        }
        else
        {
            var random = new Random(assignment.World.Aggregate(assignment.Options.Seed, (hash, letter) => unchecked((hash * 31) + letter)));
            var moves = Plan.ListMoves(_world, assignment.Options);
            random.Shuffle(moves);

            // An operation can have fewer steps than the faults assigned to it. Repeat with new seeds until no more faults run.
            var (before, remaining) = (int.MaxValue, assignment.Count);
            while (remaining < before && (remaining > 0 || before == int.MaxValue))
            {
                (before, remaining) = (remaining, await InterruptStepsAsync(moves, remaining, random));
            }

            for (var sequence = 0; sequence < assignment.Sequences && HasTime; sequence++)
            {
                await RunAsync(Plan.CreateSequence(_world, moves, random));
            }
        }
    }

    /// <summary>Runs each operation undisturbed to discover its steps, and then once for each fault in a random sample.</summary>
    /// <returns>The number of interrupted operations that remain to be run.</returns>
    private async Task<int> InterruptStepsAsync(Move[] moves, int remaining, Random random)
    {
        var runsAll = assignment.Options is { Count: 0, Sequences: null or 0 };
        for (var index = 0; index < moves.Length && HasTime && (remaining > 0 || runsAll); index++)
        {
            var seed = random.Next(1000);
            var (result, candidates) = await RunAsync(new Case(_world, seed, moves[index]));
            var target = Math.Max(0, remaining - Math.Max(MinFaultsPerOperation, (remaining / (moves.Length - index)) + 1));
            new Random(seed).Shuffle(candidates);

            // If the operation fails without a fault, a failure with one says nothing new.
            foreach (var move in candidates.Where(move => Plan.IsSurvivable(_world, move) && assignment.Options.SelectsFault(move))
                .TakeWhile(_ => result.Error is null && remaining > target && HasTime))
            {
                remaining -= (await RunAsync(new Case(_world, seed, move))).Result.Interrupted;
            }
        }

        return remaining;
    }

    private async Task<(Result Result, Move[] Candidates)> RunAsync(Case test)
    {
        var (result, candidates) = await _runner.RunAsync(test);
        if (result.Error is not null || assignment.Options.Rerun is not null)
        {
            result = result with { Log = $"{assignment.Logs}/{assignment.World.Replace('/', '-')}-{Wait.Now.TotalSeconds:F0}.log" };
            Directory.CreateDirectory(assignment.Logs);
            await Log.SaveAsync(result.Log);
        }

        Console.WriteLine(JsonSerializer.Serialize(result));
        return (result, candidates);
    }
}
