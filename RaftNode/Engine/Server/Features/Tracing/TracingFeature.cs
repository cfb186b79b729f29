using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Tracing;

/// <summary>Provides distributed tracing for a sample of commands and for commands that are part of a client's trace.</summary>
internal sealed class TracingFeature : Feature
{
    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Number(
            "trace-spans-per-second", () => configuration.Spans.MaxPerSecond, value => configuration.Spans.MaxPerSecond = (int)value, 0,
            SpanSettings.MaxPerSecondLimit),
    ];

    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Connection.Of(new TraceCommand(server.Spans).Definitions),
        Tick = server.Spans.Tick,
    };
}
