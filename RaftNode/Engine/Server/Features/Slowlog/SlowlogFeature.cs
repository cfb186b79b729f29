using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Slowlog;

/// <summary>Keeps the commands that took long.</summary>
internal sealed class SlowlogFeature : Feature
{
    private readonly SlowCommands _commands = new();

    public override IEnumerable<Setting> Settings(ServerConfiguration configuration) =>
    [
        Setting.Number(
            "slowlog-log-slower-than", () => configuration.Slow.Microseconds, value => configuration.Slow.Microseconds = value, -1,
            long.MaxValue),
        Setting.Number("slowlog-max-len", () => _commands.MaxCount, value => _commands.MaxCount = value, 0, long.MaxValue),
    ];

    public override FeatureParts Join(ServerContext server) => new()
    {
        Commands = CommandGroup.Server.Of(new SlowlogCommands(_commands).Rows),

        // Commands replayed from the append-only log do not count as work of clients.
        Open = () => server.Meter.TookLong = _commands.Add,
    };
}
