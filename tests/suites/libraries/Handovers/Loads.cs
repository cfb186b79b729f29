using System.Diagnostics;
using System.Globalization;
using StackExchange.Redis;
using TestServers;

namespace Handovers;

/// <summary>
/// Generates a load of one <c>INCR</c> per millisecond during leadership transfers. The load generators don't retry requests.
/// </summary>
internal static class Loads
{
    public const string Key = "count";

    public static async Task<(string Name, int Requests, int Failed)> RunStackExchangeAsync(
        RaftGroupServers group, string[] options, Func<Task> transferAsync)
    {
        var addresses = group.Servers.Select(server => $"{server.Endpoint}");
        await using var connection = await ConnectionMultiplexer.ConnectAsync(string.Join(',', addresses.Concat(options)));
        var notifications = 0;
        connection.ServerMaintenanceEvent += (_, _) => Interlocked.Increment(ref notifications);
        var (requests, clock, transferring) = (new List<Task>(), Stopwatch.StartNew(), transferAsync());
        while (!transferring.IsCompleted)
        {
            while (requests.Count < clock.ElapsedMilliseconds)
            {
                requests.Add(IncrementAsync());
            }

            await Task.Delay(1);
        }

        await transferring;
        await Task.WhenAll(requests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var failed = requests.FindAll(request => !request.IsCompletedSuccessfully);
        if (failed is [var first, ..])
        {
            await Console.Error.WriteLineAsync($"Request {requests.IndexOf(first)}: {first.Exception?.InnerException?.Message}");
        }

        var version = FileVersionInfo.GetVersionInfo(typeof(ConnectionMultiplexer).Assembly.Location).FileVersion;
        var name = string.Join(' ', options.Prepend($"StackExchange.Redis {version}"));
        return ($"{name} ({notifications} notifications)", requests.Count, failed.Count);

        async Task IncrementAsync() => await connection.GetDatabase().StringIncrementAsync(Key);
    }

    /// <summary>Runs an external load generator that connects to the leader at <c>REDIS_HOST</c> and <c>REDIS_PORT</c>.</summary>
    /// <remarks>
    /// The process prints its name after connecting and sends requests until its standard input is closed. It then prints the total and
    /// failed request counts on separate lines.
    /// </remarks>
    public static async Task<(string Name, int Requests, int Failed)> RunProgramAsync(
        RaftNodeProcess leader, string[] command, Func<Task> transferAsync)
    {
        using var process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
            Environment = { ["REDIS_HOST"] = leader.Endpoint.Host, ["REDIS_PORT"] = $"{leader.Endpoint.Port}" },
        })!;
        try
        {
            var name = await ReadAsync();
            await transferAsync();
            process.StandardInput.Close();
            return (name, await ReadNumberAsync(), await ReadNumberAsync());
        }
        finally
        {
            process.Kill();
        }

        async Task<int> ReadNumberAsync() => int.Parse(await ReadAsync(), CultureInfo.InvariantCulture);

        async Task<string> ReadAsync() => await process.StandardOutput.ReadLineAsync().WaitAsync(Eventually.DefaultDeadline)
            ?? throw new InvalidOperationException($"{command[0]} exited unexpectedly.");
    }
}
