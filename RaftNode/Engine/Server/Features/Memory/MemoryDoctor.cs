using System.Globalization;

namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Generates the MEMORY DOCTOR report, using the same thresholds as Redis. See https://redis.io/docs/latest/commands/memory-doctor/
/// </summary>
internal static class MemoryDoctor
{
    /// <summary>The minimum memory usage, in bytes, that is needed for a meaningful diagnosis.</summary>
    private const long MinBytes = 5 << 20;

    private const double MaxPeakRatio = 1.5;
    private const double MaxFragmentationRatio = 1.4;

    /// <summary>The minimum fragmentation to report, in bytes. Below this amount, a high fragmentation ratio is insignificant.</summary>
    private const long MinFragmentationBytes = 10 << 20;

    private const long MaxBytesPerClient = 200 << 10;

    public static string CreateReport(MemoryReport report)
    {
        if (report.UsedBytes < MinBytes)
        {
            return "The server is empty or uses too little memory for a meaningful diagnosis.\n";
        }

        var findings = GetFindings(report).ToList();
        return findings.Count == 0
            ? "No memory issues were detected.\n"
            : $"The following memory issues were detected:\n\n{string.Concat(findings.Select(finding => $" * {finding}\n\n"))}";
    }

    private static IEnumerable<string> GetFindings(MemoryReport report)
    {
        if (report.LimitBytes > 0 && report.UsedBytes > report.LimitBytes)
        {
            yield return Text($"Limit: {report.UsedBytes} bytes are in use, and maxmemory allows {report.LimitBytes}. ")
                + "Commands that need more memory are rejected unless maxmemory-policy allows keys to be evicted.";
        }

        if (report.PeakBytes > report.UsedBytes * MaxPeakRatio)
        {
            yield return Text($"Peak: memory usage peaked at {report.PeakBytes} bytes and is now {report.UsedBytes} bytes. ")
                + "The process may still hold the freed memory. MEMORY PURGE releases as much as possible, and new data reuses the rest.";
        }

        if (report.FragmentationRatio > MaxFragmentationRatio && report.FragmentationBytes > MinFragmentationBytes)
        {
            yield return Text($"Fragmentation: resident memory is {report.FragmentationRatio:F2} times the used memory, ")
                + Text($"a difference of {report.FragmentationBytes} bytes. ")
                + "This is expected after a peak. Otherwise, value sizes are changing frequently, and a restart will compact the data.";
        }

        if (report.Clients > 0 && report.ClientBytes / report.Clients > MaxBytesPerClient)
        {
            yield return Text($"Clients: buffers use an average of {report.ClientBytes / report.Clients} bytes per client. ")
                + "Use CLIENT LIST to find the clients with large buffers. Common causes are slow subscribers and long pipelines.";
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
