using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Slowlog;

/// <summary>Provides the slow log, which records commands that exceed an execution time threshold.</summary>
internal sealed class SlowlogFeature : Feature
{
    private readonly SlowlogBuffer _commands = new();

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Number(
            "slowlog-log-slower-than", () => configuration.Slow.Microseconds, value => configuration.Slow.Microseconds = value, -1,
            long.MaxValue),
        Setting.Number("slowlog-max-len", () => _commands.MaxCount, value => _commands.MaxCount = value, 0, long.MaxValue),
    ];

    public override FeatureParts Attach(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new SlowlogCommands(_commands).Definitions),

        // Start recording only after the data has loaded, so that commands replayed from the AOF don't appear in the slow log.
        Open = () => server.Meter.OnSlowCommand = _commands.Add,
    };
}
