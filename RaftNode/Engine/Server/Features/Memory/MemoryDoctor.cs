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
            return "The server is empty or nearly so: there is too little in memory to say anything about it.\n";
        }

        var findings = Findings(now).ToList();
        return findings.Count == 0
            ? "Nothing about the memory in use looks wrong.\n"
            : $"Findings about the memory in use:\n\n{string.Concat(findings.Select(finding => $" * {finding}\n\n"))}";
    }

    private static IEnumerable<string> Findings(MemoryReport now)
    {
        if (now.LimitBytes > 0 && now.UsedBytes > now.LimitBytes)
        {
            yield return Text($"Limit: {now.UsedBytes} bytes are in use, and maxmemory allows {now.LimitBytes}. ")
                + "Commands that need more are refused unless keys make room for them: maxmemory-policy says which ones may.";
        }

        if (now.PeakBytes > now.UsedBytes * MostPeakRatio)
        {
            yield return Text($"Peak: {now.PeakBytes} bytes were in use once, {now.UsedBytes} are now. ")
                + "Freed memory may still belong to the process; MEMORY PURGE gives back what can be, and new data uses the rest.";
        }

        if (now.FragmentationRatio > MostFragmentationRatio && now.FragmentationBytes > LeastFragmentationBytes)
        {
            yield return Text($"Fragmentation: the process has {now.FragmentationRatio:F2} times the memory that is in use, ")
                + Text($"{now.FragmentationBytes} bytes more. ")
                + "After a peak that is to be expected; else the lengths of values change a lot, and a restart packs them anew.";
        }

        if (now.Clients > 0 && now.ClientBytes / now.Clients > MostBytesPerClient)
        {
            yield return Text($"Clients: their requests and replies take {now.ClientBytes / now.Clients} bytes each on average. ")
                + "CLIENT LIST tells whose they are: subscribers that do not read what is published, or long pipelines.";
        }
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
