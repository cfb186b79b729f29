using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Latency;

/// <summary>Provides the LATENCY command and its settings, which report latency spikes and per-command latency histograms.</summary>
internal sealed class LatencyFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration)
    {
        var latency = configuration.Latency;
        return
        [
            Setting.Number(
                "latency-monitor-threshold", () => latency.ThresholdMilliseconds, value => latency.ThresholdMilliseconds = value, 0,
                long.MaxValue),
            Setting.Flag("latency-tracking", () => latency.IsTrackingEnabled, value => latency.IsTrackingEnabled = value),
            Setting.CreateMultiWord(
                "latency-tracking-info-percentiles", () => latency.PercentilesText, LatencySettings.Parse,
                value => latency.Percentiles = value),
        ];
    }

    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new LatencyCommands(server.Latency, server.Configuration.Slow, server).Definitions),
    };
}
