using RaftNode.Commands;

namespace RaftNode.Server.Features.Info;

/// <summary>Implements the TIME command.</summary>
internal sealed class ServerCommands(TimeProvider time)
{
    private const CommandFlags Flags = CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Fast;

    public IEnumerable<Command> Definitions =>
    [
        new("time", 1, Flags, KeySpecification.None, ReplyTime)
        {
            Summary = "Return the current server time", Since = "2.6.0", Complexity = "O(1)",
            Tips = ["nondeterministic_output"],
        },
    ];

    private void ReplyTime(CommandContext context)
    {
        var microseconds = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        context.Reply.WriteArrayHeader(2);
        context.Reply.WriteBulkInteger(microseconds / 1_000_000);
        context.Reply.WriteBulkInteger(microseconds % 1_000_000);
    }
}
