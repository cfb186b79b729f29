using RaftNode.Commands;

namespace RaftNode.Server.Features.Debugging;

/// <summary>Implements the DEBUG command, which is intended for testing. See https://redis.io/docs/latest/commands/debug/</summary>
internal sealed class DebugCommand(ServerContext server)
{
    private const CommandFlags Flags =
        CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Protected;

    public IEnumerable<Command> Definitions =>
    [
        new("debug", -2, Flags, KeySpecification.None, Debug)
        {
            Summary = "A container for debugging commands", Since = "1.0.0", Complexity = "Depends on subcommand.",
            Difference = "Supports only the subcommands that are needed to test data and clients. DEBUG HELP lists them.",
        },
    ];

    private void Debug(CommandContext context)
    {
        if (context.Count == 2 && context.Is(1, "HELP"u8))
        {
            context.Reply.WriteHelp(Help());
        }
        else if (server.Services.Debugging.FirstOrDefault(subcommand => subcommand.Accepts(context)) is { } found)
        {
            found.Method(context);
        }
        else
        {
            context.FailSubcommand();
        }
    }

    private IReadOnlyList<string> Help() =>
    [
        "DEBUG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        .. server.Services.Debugging.OrderBy(subcommand => subcommand.Name, StringComparer.Ordinal)
            .SelectMany(subcommand => subcommand.Help),
        "HELP",
        "    Prints this help.",
    ];
}
