using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;

namespace RedisLib.Tests.Modes.Sentinel;

/// <summary>Creates sentinel reports for tests.</summary>
internal static class SentinelReports
{
    public static SentinelReport SentinelAt(
        int port, int master, IReadOnlyList<int> replicas, IReadOnlyList<int> others, long epoch = 0, string masterFlags = "master") => new(
            At(port),
            new SentinelInstance(
                At(master), masterFlags.Split(','), new Dictionary<string, string> { ["config-epoch"] = $"{epoch}", ["quorum"] = "2" }),
            At(master),
            [.. replicas.Select(replica => Instance(replica, "slave"))],
            [.. others.Select(other => Instance(other, "sentinel"))],
            null);

    public static SentinelReport UnresponsiveSentinel(int port) => new(At(port), null, null, [], [], $"h:{port} is silent");

    public static SentinelInstance Instance(int port, string flags) => new(At(port), flags.Split(','), new Dictionary<string, string>());
}
