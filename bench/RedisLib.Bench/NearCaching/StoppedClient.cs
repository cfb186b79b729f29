using System.Diagnostics;
using Bench;
using TestServers;

namespace RedisLib.Bench.NearCaching;

/// <summary>Measures how long writes are blocked by a near cache client whose process is suspended with SIGSTOP.</summary>
internal static class StoppedClient
{
    /// <summary>The command-line argument that makes this executable run as the caching client.</summary>
    public const string Argument = "caching-client";

    private const int StopsPerRound = 4;

    public static async Task RunAsync(IRedisConnection writer, string endpoints, int rounds)
    {
        using var client = Process.Start(new ProcessStartInfo("dotnet", [typeof(StoppedClient).Assembly.Location, Argument, endpoints])
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        List<double> first = [], second = [];
        try
        {
            for (var stop = 0; stop < rounds * StopsPerRound; stop++)
            {
                await client.StandardInput.WriteLineAsync("first second");
                _ = await client.StandardOutput.ReadLineAsync() ?? throw new IOException("The caching client exited unexpectedly.");
                Signals.Send(client.Id, Signals.Stop);

                // Wait briefly for the signal to stop all threads.
                await Task.Delay(TimeSpan.FromMilliseconds(2));
                first.Add(await NearCacheBench.MicrosecondsAsync(() => writer.WriteAsync("first", NearCacheBench.Value)) / 1000);
                second.Add(await NearCacheBench.MicrosecondsAsync(() => writer.WriteAsync("second", NearCacheBench.Value)) / 1000);
                Signals.Send(client.Id, Signals.Continue);
            }
        }
        finally
        {
            client.Kill();
        }

        Console.WriteLine($"write blocked by a suspended client: median {Stats.Median(first):F0} ms, max {first.Max():F0} ms; "
            + $"next write to another cached key: max {second.Max():F0} ms");
    }

    /// <summary>Runs the caching client. For each input line, it caches the listed keys and then prints a confirmation.</summary>
    public static async Task ServeAsync(string endpoints)
    {
        await using var caching = NearCacheBench.Connect(endpoints, new());
        while (await Console.In.ReadLineAsync() is { } keys)
        {
            await Task.WhenAll(keys.Split(' ').Select(key => NearCacheBench.CacheAsync(caching, key)));
            Console.WriteLine("cached");
        }
    }
}
