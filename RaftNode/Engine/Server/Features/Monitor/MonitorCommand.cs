using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Monitor;

/// <summary>Implements the MONITOR command. See https://redis.io/docs/latest/commands/monitor/</summary>
internal sealed class MonitorCommand(Monitors monitors)
{
    public IEnumerable<Command> Rows =>
    [
        new("monitor", 1, CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            Begin)
        {
            Summary = "Listen for all requests received by the server in real time", Since = "1.0.0",
            Complexity = "O(N) of what others ask for",
            Difference = "a follower shows the commands of its own clients, and the changes from the log with the source `raft:0`. "
                + "Only the member that runs a script marks its commands `lua`",
        },
    ];

    /// <summary>Puts the client in monitor mode. If the client is already monitoring, no reply is sent.</summary>
    private void Begin(CommandContext context)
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
