using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Metering;

namespace RaftNode.Server.Features.Latency;

/// <summary>Reports the events that stalled all clients, and the duration of each command.</summary>
internal sealed class LatencyFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration)
    {
        var (monitor, latency) = (configuration.LatencyMonitor, configuration.Latency);
        return
        [
            Setting.Number(
                "latency-monitor-threshold", () => monitor.ThresholdMilliseconds, value => monitor.ThresholdMilliseconds = value, 0,
                long.MaxValue),
            Setting.Flag("latency-tracking", () => latency.Tracks, value => latency.Tracks = value),
            Setting.OfWords(
                "latency-tracking-info-percentiles", () => latency.PercentilesText, LatencySettings.Parse,
                value => latency.Percentiles = value),
        ];
    }

    public override FeatureParts Join(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new LatencyCommands(server.Configuration.LatencyMonitor, server.Configuration.Slow, server).Rows),
    };
}
