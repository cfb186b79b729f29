using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Monitor;

/// <summary>Implements the MONITOR command. See https://redis.io/docs/latest/commands/monitor/</summary>
internal sealed class MonitorCommand(Monitors monitors)
{
    public IEnumerable<Command> Definitions =>
    [
        new("monitor", 1, CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            Execute)
        {
            Summary = "Listen for all requests received by the server in real time", Since = "1.0.0",
            Complexity = "O(N) where N is the number of commands executed",
            Difference = "A Raft follower shows the commands of its own clients, and shows replicated writes with the source `raft:0`. "
                + "A script's commands have the source `lua` only on the node that runs the script.",
        },
    ];

    /// <summary>Puts the client in monitor mode. If the client is already monitoring, no reply is sent.</summary>
    private void Execute(CommandContext context)
    {
        var session = (Session)context.Client;
        if (context.IsInTransaction)
        {
            context.Fail("ERR MONITOR isn't allowed for DENY BLOCKING client"u8);
        }
        else if (!session.IsMonitor)
        {
            monitors.Add(session);
            context.Reply.WriteOk();
        }
    }
}
