using System.Globalization;

namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Generates the MEMORY DOCTOR report, using the same thresholds as Redis. See https://redis.io/docs/latest/commands/memory-doctor/
/// </summary>
internal static class MemoryDoctor
{
    /// <summary>The minimum memory usage, in bytes, that is needed for a meaningful diagnosis.</summary>
    private const long LeastBytes = 5 << 20;

    private const double MostPeakRatio = 1.5;
    private const double MostFragmentationRatio = 1.4;

    /// <summary>The minimum fragmentation to report, in bytes. Below this amount, a high fragmentation ratio is insignificant.</summary>
    private const long LeastFragmentationBytes = 10 << 20;

    private const long MostBytesPerClient = 200 << 10;

    public static string ReportOf(MemoryReport now)
    {
        if (now.UsedBytes < LeastBytes)
        {
            return "The server is empty or uses too little memory for a meaningful diagnosis.\n";
        }

        var findings = Findings(now).ToList();
        return findings.Count == 0
            ? "No memory issues were detected.\n"
            : $"The following memory issues were detected:\n\n{string.Concat(findings.Select(finding => $" * {finding}\n\n"))}";
    }

    private static IEnumerable<string> Findings(MemoryReport now)
    {
        if (now.LimitBytes > 0 && now.UsedBytes > now.LimitBytes)
        {
            yield return Text($"Limit: {now.UsedBytes} bytes are in use, and maxmemory allows {now.LimitBytes}. ")
                + "Commands that need more memory are rejected unless maxmemory-policy allows keys to be evicted.";
        }

        if (now.PeakBytes > now.UsedBytes * MostPeakRatio)
        {
            yield return Text($"Peak: memory usage peaked at {now.PeakBytes} bytes and is now {now.UsedBytes} bytes. ")
                + "The process may still hold the freed memory. MEMORY PURGE releases as much as possible, and new data reuses the rest.";
        }

        if (now.FragmentationRatio > MostFragmentationRatio && now.FragmentationBytes > LeastFragmentationBytes)
        {
            yield return Text($"Fragmentation: resident memory is {now.FragmentationRatio:F2} times the used memory, ")
                + Text($"a difference of {now.FragmentationBytes} bytes. ")
                + "This is expected after a peak. Otherwise, value sizes are changing frequently, and a restart will compact the data.";
        }

        if (now.Clients > 0 && now.ClientBytes / now.Clients > MostBytesPerClient)
        {
            yield return Text($"Clients: buffers use an average of {now.ClientBytes / now.Clients} bytes per client. ")
                + "Use CLIENT LIST to find the clients with large buffers. Common causes are slow subscribers and long pipelines.";
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
