using System.Diagnostics;
using System.Globalization;
using RedisLib;

namespace Bench;

/// <summary>Runs the redis-benchmark tool and parses its output.</summary>
internal static class RedisBenchmark
{
    /// <summary>Runs a workload against a server and waits for it to finish.</summary>
    /// <exception cref="InvalidOperationException">redis-benchmark didn't print a result. The message includes its output.</exception>
    public static async Task<BenchmarkResult> RunAsync(RedisEndpoint server, BenchmarkLoad load)
    {
        List<string> arguments =
        [
            "-h", server.Host, "-p", $"{server.Port}", "-c", $"{load.Connections}", "-P", $"{load.Pipeline}",
            "-n", $"{load.Requests}", "-d", $"{load.ValueBytes}", "--csv", .. load.Options,
        ];
        if (load.Keys is { } keys)
        {
            arguments.AddRange(["-r", $"{keys}"]);
        }

        arguments.AddRange(load.Command ?? ["-t", load.Test]);

        using var process = Process.Start(new ProcessStartInfo("redis-benchmark", arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        process.BeginErrorReadLine();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();

        // The CSV columns are the test name, requests per second, and the average, min, p50, p95, p99 and max latency in ms. For example:
        // "GET","98039.22","0.259","0.080","0.231","0.439","0.711","3.055". A custom command is reported under its own name.
        var line = output.Split('\n')
            .LastOrDefault(text => text.StartsWith($"\"{load.Command?[0] ?? load.Test}", StringComparison.OrdinalIgnoreCase))
            ?? throw new InvalidOperationException($"redis-benchmark {string.Join(' ', arguments)} printed no result: {output}");
        var fields = line.Split("\",\"");
        return new BenchmarkResult(Number(fields[1]), Number(fields[4]), Number(fields[6]));

        static double Number(string field) => double.Parse(field.Trim('"'), CultureInfo.InvariantCulture);
    }
}

/// <summary>Describes a redis-benchmark workload.</summary>
/// <param name="Test">The name of the test, such as <c>set</c>.</param>
/// <param name="Connections">The number of connections (<c>-c</c>).</param>
/// <param name="Pipeline">The pipeline depth of each connection (<c>-P</c>).</param>
/// <param name="ValueBytes">The value size in bytes (<c>-d</c>).</param>
/// <param name="Requests">The total number of requests (<c>-n</c>).</param>
internal sealed record BenchmarkLoad(string Test, int Connections, int Pipeline, int ValueBytes, int Requests)
{
    /// <summary>Gets additional redis-benchmark options, such as <c>--tls</c>.</summary>
    public string[] Options { get; init; } = [];

    /// <summary>
    /// Gets the number of distinct random keys or members (<c>-r</c>), or <see langword="null"/> to always use the same one.
    /// </summary>
    public int? Keys { get; init; }

    /// <summary>
    /// Gets the custom command to run instead of a built-in test. redis-benchmark replaces <c>__rand_int__</c> with a random number in each
    /// request.
    /// </summary>
    public string[]? Command { get; init; }
}

/// <summary>The throughput, median latency and 99th percentile latency of a redis-benchmark run.</summary>
internal readonly record struct BenchmarkResult(double RequestsPerSecond, double P50Milliseconds, double P99Milliseconds);
