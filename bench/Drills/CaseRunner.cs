using System.Globalization;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Drills;

/// <summary>Runs drills in parallel, each with its own Redis server and app.</summary>
internal sealed class CaseRunner(Arguments arguments, SemaphoreSlim slots, string temporaryDirectory)
{
    /// <summary>The number of drills that share an AppHost. Starting more at once would disturb the drills that are running.</summary>
    private const int BatchSize = 4;

    private const int BusyThreads = 2;

    public static async Task<CaseResult[]> RunAsync(Arguments arguments, DrillCase[] cases)
    {
        using var slots = new SemaphoreSlim(arguments.Parallel);
        using var finished = new CancellationTokenSource();
        var token = finished.Token;
        for (var index = 0; arguments.IsBusy && index < BusyThreads; index++)
        {
            new Thread(() => Spin(token)) { IsBackground = true }.Start();
        }

        var directory = Directory.CreateTempSubdirectory("drills-");
        try
        {
            return await new CaseRunner(arguments, slots, directory.FullName).RunBatchesAsync(cases);
        }
        finally
        {
            await finished.CancelAsync();
            directory.Delete(recursive: true);
        }
    }

    private static void Spin(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            // Keep a core busy without yielding.
        }
    }

    private async Task<CaseResult[]> RunBatchesAsync(DrillCase[] cases)
    {
        List<Task<CaseResult[]>> batches = [];
        foreach (var batch in cases.Chunk(Math.Min(BatchSize, arguments.Parallel)))
        {
            await Task.WhenAll(batch.Select(_ => slots.WaitAsync()));
            var starting = TestApplication.StartAsync(builder =>
            {
                foreach (var (index, drill) in batch.Index())
                {
                    AddResources(builder, drill, index);
                }
            });

            // If the AppHost doesn't start, each of its drills reports the error.
            await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            batches.Add(RunBatchAsync(starting, batch));
        }

        return [.. (await Task.WhenAll(batches)).SelectMany(results => results)];
    }

    private void AddResources(IDistributedApplicationBuilder builder, DrillCase drill, int index)
    {
        var password = builder.AddParameter($"password{index}", $"{Guid.NewGuid():N}", secret: true);
        var cache = builder.AddRedis($"cache{index}", password: password).WithFaultInjection();
        cache.AsTopology().WithRuntime(RedisRuntime.Process).WithTls(false);
        var app = builder.AddExecutable($"app{index}", "python3", Corpus.Location, ["main.py", drill.App.Name, .. drill.Bugs])
            .WithEnvironment("SEED", drill.Seed.ToString(CultureInfo.InvariantCulture))
            .WithEnvironment("STATE_DIR", Path.Combine(temporaryDirectory, drill.Name))
            .WithReference(cache, "cache").WaitFor(cache);
        if (drill.App.Requests is not null)
        {
            app.WithHttpEndpoint(env: "PORT");
        }

        if (drill.App.Health is { } path)
        {
            app.WithHttpHealthCheck(path);
        }
    }

    private async Task<CaseResult[]> RunBatchAsync(Task<TestApplication> starting, DrillCase[] batch)
    {
        var results = await Task.WhenAll(batch.Select(async (drill, index) =>
        {
            CaseResult result;
            try
            {
                result = new(drill, await DrillAsync(await starting, drill, index));
            }
            catch (Exception exception)
            {
                await Console.Error.WriteLineAsync($"{drill.Name}: {exception}");
                result = new(drill, null, exception.Message.Split('\n')[0]);
            }

            Console.WriteLine(result);
            slots.Release();
            return result;
        }));

        try
        {
            if (starting.IsCompletedSuccessfully)
            {
                await (await starting).DisposeAsync();
            }
        }
        catch (TimeoutException exception)
        {
            await Console.Error.WriteLineAsync(exception.Message);
        }

        return results;
    }

    private async Task<DrillReport> DrillAsync(TestApplication application, DrillCase drill, int index)
    {
        var directory = Directory.CreateDirectory(Path.Combine(arguments.Reports ?? temporaryDirectory, drill.Name)).FullName;
        var report = await DrillRunner.RunAsync(application.Application.Services, $"cache{index}", options =>
        {
            options.Scenarios = [.. drill.Scenarios.Select(Arguments.GetScenario)];
            options.RecoveryTimeout = arguments.Timeout ?? options.RecoveryTimeout;
            options.ReportDirectory = directory;
            options.IsConfirmed = true;
            foreach (var request in drill.App.Requests ?? [])
            {
                options.AddRequest($"app{index}", request);
            }
        });
        await File.WriteAllTextAsync(Path.Combine(directory, "report.txt"), report.ToString());

        // A drill that injected no fault must not count as a result.
        return report.Scenarios is [var first, ..] && report.Scenarios.All(scenario => scenario.SkipReason is not null)
            ? throw new InvalidOperationException($"Every scenario was skipped. {first.SkipReason}")
            : report;
    }
}
