using Operations.Clients;
using Operations.Deployments;
using Operations.Deployments.Local;
using Operations.Deployments.Published;

namespace Operations.Cases;

/// <summary>The result of a case.</summary>
/// <param name="Case">The text of the case.</param>
/// <param name="Interrupted">The number of operations whose fault happened.</param>
/// <param name="Acknowledged">The number of acknowledged writes of each writer.</param>
/// <param name="Excused">The number of writes that were lost because a killed or paused primary hadn't replicated them.</param>
/// <param name="Error">The reason why the case failed, or null.</param>
/// <param name="Seconds">The duration of the case.</param>
internal sealed record Result(string Case, int Interrupted, int[] Acknowledged, int Excused, string? Error, double Seconds)
{
    /// <summary>Gets the path of the log, if it was kept.</summary>
    public string? Log { get; init; }
}

/// <summary>Runs cases on one testbed, which it replaces after a failure or if a case needs another size or version.</summary>
internal sealed class CaseRunner(Product product, Product? earlierProduct) : IAsyncDisposable
{
    private Testbed? _testbed;

    /// <summary>Runs a case, and returns its result and the faults that are possible in its last operation.</summary>
    public async Task<(Result Result, Move[] Candidates)> RunAsync(Case test)
    {
        var (start, interruptions, errors, excused) = (Wait.Now, new List<Interruption>(), new List<string>(), 0);
        try
        {
            await PrepareAsync(test);
            Log.Write($"===== {test}");
            _testbed!.FailedCommand = null;
            await RunMovesAsync(test, _testbed, interruptions);
            if (test.Moves is [{ Fault: null, Condition: Conditions.None }] && _testbed.FailedCommand is { } message)
            {
                errors.Add($"the command failed without a fault: {message}");
            }
        }
        catch (TimeoutException exception)
        {
            errors.Add(exception.Message);
        }

        var testbed = _testbed!;
        await testbed.StopWritersAsync();
        try
        {
            // A topology that hasn't recovered may be unable to serve some keys, so an audit wouldn't finish.
            (var lost, excused) = await testbed.Ledger.AuditAsync(errors.Count == 0 ? Deployment.RecoveryTimeout : TimeSpan.Zero);
            errors.InsertRange(0, lost.Length == 0 ? [] : [Describe(lost)]);
        }
        catch (TimeoutException exception)
        {
            errors.AddRange(errors.Count == 0 ? [exception.Message] : []);
        }

        var interrupted = interruptions.Count(interruption => interruption.HasHappened);
        var result = new Result(
            $"{test}", interrupted, [.. testbed.Writers.Select(writer => writer.Acknowledged)],
            excused, errors.Count == 0 ? null : string.Join("; ", errors).ReplaceLineEndings(" "), (Wait.Now - start).TotalSeconds);
        if (result.Error is not null)
        {
            Log.Write($"FAILED: {result.Error}");
            await testbed.Deployment.LogStateAsync();
            await DisposeAsync();
        }

        return (result, interruptions.LastOrDefault()?.GetCandidates() ?? []);
    }

    public async ValueTask DisposeAsync()
    {
        await (_testbed?.DisposeAsync() ?? ValueTask.CompletedTask);
        _testbed = null;
    }

    private static string Describe(Write[] lost)
    {
        foreach (var group in lost.GroupBy(write => (write.Node, Client: write.Key.Split(':')[0], write.IsSet)))
        {
            double[] times = [.. group.Select(write => write.Time.TotalSeconds)];
            Log.Write($"LOST {times.Length} {(group.Key.IsSet ? "SETs" : "DELs")} of keys such as {group.First().Key}, "
                + $"acknowledged by {group.Key.Node} from {times.Min():F3} to {times.Max():F3}");
        }

        return $"{lost.Count(write => write.IsSet)} keys were lost, and {lost.Count(write => !write.IsSet)} deleted keys came back";
    }

    private async Task PrepareAsync(Case test)
    {
        var defaultSize = test.World.DefaultSize;
        var size = test.Moves.Select(move => Operation.Find(move.Operation).GetInitialSize?.Invoke(defaultSize))
            .FirstOrDefault(initial => initial is not null) ?? defaultSize;
        var initialProduct = test.Moves.Any(move => move.Operation == Operation.Upgrade) ? earlierProduct ?? product : product;
        if (_testbed?.Deployment.Size != size || _testbed.Deployment.Product != initialProduct)
        {
            await DisposeAsync();
            _testbed = new(test.World.IsLocal
                ? new LocalDeployment(test.World, initialProduct, size)
                : new PublishedDeployment(test.World, initialProduct, size));
            await _testbed.FormAsync();
            await _testbed.FillAsync();
        }

        Array.ForEach(_testbed.Writers, writer => writer.Start(resetsCount: true));
        await _testbed.WaitUntilWritableAsync();

        // Give StackExchange.Redis time to connect. The product isn't at fault if it doesn't.
        await Wait.UntilAsync(() => Array.TrueForAll(_testbed.Writers, writer => writer.Streak > 0), Scene.Lateness);
    }

    private async Task RunMovesAsync(Case test, Testbed testbed, List<Interruption> interruptions)
    {
        var random = new Random(test.Seed);
        foreach (var (index, move) in test.Moves.Index())
        {
            var scene = await Scene.CreateAsync(testbed, random);
            var interruption = new Interruption(scene, move);
            interruptions.Add(interruption);
            Log.Write($"--- {move}; the primary is {scene.Primary}, and its replicas are {string.Join(' ', scene.Replicas)}");
            await Conditions.RunAsync(move.Condition, scene, async () =>
            {
                testbed.Deployment.OnStep = interruption.OnStepAsync;
                await Operation.Find(move.Operation).RunAsync(scene, product);
            });

            // The recovery has steps too. The next operation doesn't wait for it, unless there's no AOF or the members may have changed.
            var mustSettle = index == test.Moves.Length - 1 || !test.World.HasAof || testbed.Deployment.Size is null;
            Func<Task> recover = mustSettle ? testbed.SettleAsync : testbed.WaitUntilWritableAsync;
            if (!interruption.HasHappened)
            {
                await recover();
            }

            testbed.Deployment.OnStep = null;
            if (interruption.HasHappened)
            {
                await interruption.WaitForEndAsync();
                await recover();
            }
        }
    }
}
