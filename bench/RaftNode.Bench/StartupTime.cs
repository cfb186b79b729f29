using System.Globalization;
using Bench;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Measures the startup time of an empty server, from process start to the first <c>PONG</c>.</summary>
internal static class StartupTime
{
    /// <summary>The target startup time, in milliseconds.</summary>
    private const double TargetMilliseconds = 300;

    public static async Task RunAsync(BenchSettings settings)
    {
        using var directory = new TemporaryDirectory();
        List<Launch> launches = [Launch.Peer, Launch.Built];

        // Optionally also measure a published executable, specified by its path.
        if (settings.Only is { } program)
        {
            launches.Add(new Launch(Path.GetFileName(Path.GetDirectoryName(Path.GetFullPath(program))!), program));
        }

        Console.WriteLine($"time from process start to the first PONG in ms, {settings.Rounds} rounds; target: {TargetMilliseconds}");
        foreach (var launch in launches)
        {
            var times = new List<double>();
            for (var round = 0; round < settings.Rounds; round++)
            {
                times.Add(await launch.TimeToPongAsync(directory.Path));
            }

            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{launch.Name,-20} median {Stats.Median(times),6:F0}  max {times.Max(),6:F0}"));
        }
    }
}
