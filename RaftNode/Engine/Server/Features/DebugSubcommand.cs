using System.Text;
using RaftNode.Commands;

namespace RaftNode.Server.Features;

/// <summary>Defines a subcommand of DEBUG, which is intended for testing.</summary>
/// <param name="Name">The subcommand name, in uppercase. Its arguments are described in <paramref name="Help"/>.</param>
/// <param name="MinArguments">The minimum number of arguments, including DEBUG itself.</param>
/// <param name="MaxArguments">The maximum number of arguments, including DEBUG itself.</param>
/// <param name="Help">The lines for DEBUG HELP, starting with the subcommand's name.</param>
/// <param name="Method">The method that executes the subcommand.</param>
internal sealed record DebugSubcommand(string Name, int MinArguments, int MaxArguments, IReadOnlyList<string> Help, CommandHandler Method)
{
    public bool Accepts(CommandContext context) =>
        context.Count >= MinArguments && context.Count <= MaxArguments && Ascii.EqualsIgnoreCase(context[1], Name);
}
