using Operations.Deployments.Published;

namespace Operations.Benchmark;

/// <summary>Measures the CPU time and the memory that an average node uses without clients or health checks.</summary>
internal static class IdleCost
{
    /// <summary>The unit of the CPU times in <c>/proc</c>.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>The duration of the measurement. A process that uses 0.5% of a core gets 15 ticks in this time.</summary>
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    public static async Task<Figure[]> MeasureAsync(PublishedDeployment deployment, TimeSpan rest)
    {
        await Wait.ForAsync(rest);
        Container[] containers = [.. deployment.Nodes.Select(node => deployment.GetContainer(node)!)];
        int[] servers = [.. containers.Select(container => container.ServerId!.Value)];
        int[] others = [.. containers.SelectMany(container => Processes.GetTree(container.ProcessId!.Value)).Except(servers)];
        var (serverTicks, otherTicks) = (CountTicks(servers), CountTicks(others));
        await Wait.ForAsync(Duration);
        return
        [
            new("CPU of a server (% of a core)", ToPercent(CountTicks(servers) - serverTicks)),
            new("CPU of an agent (% of a core)", ToPercent(CountTicks(others) - otherTicks)),
            new("Resident memory of a server (MB)", ToMegabytes(servers, "Rss:")),
            new("Resident memory of an agent (MB)", ToMegabytes(others, "Rss:")),
            new("Proportional memory of an agent (MB)", ToMegabytes(others, "Pss:")),
        ];

        double ToPercent(long ticks) => 100 * ticks * (Tick / Duration) / containers.Length;

        double ToMegabytes(int[] processes, string field) => processes
            .SelectMany(process => Processes.ReadProcFile(process, "smaps_rollup").Split('\n'))
            .Where(line => line.StartsWith(field, StringComparison.Ordinal))
            .Sum(line => long.Parse(line[field.Length..^"kB".Length])) / 1024.0 / containers.Length;
    }

    /// <summary>Adds up the user and system times of processes and of their children that have exited.</summary>
    private static long CountTicks(int[] processes) => processes.Select(process => Processes.ReadProcFile(process, "stat"))
        .SelectMany(stat => stat[(stat.LastIndexOf(')') + 1)..].Split(' ').Skip(12).Take(4)).Sum(long.Parse);
}
