using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Core;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Debugging;

/// <summary>Implements the DEBUG subcommands that control the server itself, such as SLEEP and SET-ACTIVE-EXPIRE.</summary>
internal sealed class DebugServerCommands(ServerCore server)
{
    /// <summary>The maximum duration of DEBUG SLEEP, in seconds. This is the longest timeout that a .NET wait handle supports.</summary>
    private const double MaxSleepSeconds = int.MaxValue / 1000;

    public IReadOnlyList<DebugSubcommand> Subcommands =>
    [
        new("LOG", 3, 3, ["LOG <message>", "    Write <message> to the server log."], Log),
        new("PAUSE-CRON", 3, 3, ["PAUSE-CRON <0|1>", "    Stop periodic cron job processing."], PauseTicks),
        new(
            "SET-ACTIVE-EXPIRE", 3, 3,
            [
                "SET-ACTIVE-EXPIRE <0|1>",
                "    Setting it to 0 disables expiring keys in background when they are not",
                "    accessed (otherwise the Redis behavior). Setting it to 1 reenables back the",
                "    default.",
            ],
            SetActiveExpiry),
        new("SLEEP", 3, 3, ["SLEEP <seconds>", "    Stop the server for <seconds>. Decimals allowed."], Sleep),
    ];

    private void Log(CommandContext context)
    {
        server.Log.Message(Encoding.UTF8.GetString(context[2]));
        context.Reply.WriteOk();
    }

    private void PauseTicks(CommandContext context)
    {
        server.AreTicksPaused = !context[2].SequenceEqual("0"u8);
        context.Reply.WriteOk();
    }

    private void SetActiveExpiry(CommandContext context)
    {
        server.Expiry.IsEnabled = !context[2].SequenceEqual("0"u8);
        context.Reply.WriteOk();
    }

    private void Sleep(CommandContext context)
    {
        _ = double.TryParse(Encoding.UTF8.GetString(context[2]), CultureInfo.InvariantCulture, out var seconds);
        server.Machine.Killed.WaitHandle.WaitOne(TimeSpan.FromSeconds(double.IsNaN(seconds) ? 0 : Math.Clamp(seconds, 0, MaxSleepSeconds)));
        context.Reply.WriteOk();
    }
}
