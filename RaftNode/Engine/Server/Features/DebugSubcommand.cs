using System.Text;
using RaftNode.Commands;

namespace RaftNode.Server.Features;

/// <summary>A subcommand of DEBUG, needed only for testing a server.</summary>
/// <param name="Name">The second string of the request, in upper case; what follows stands behind it in <paramref name="Help"/>.</param>
/// <param name="Least">The least number of strings in a request, DEBUG included.</param>
/// <param name="Most">The greatest number of strings in a request.</param>
/// <param name="Help">The lines of DEBUG HELP, its own name first.</param>
/// <param name="Method">Executes the subcommand.</param>
internal sealed record DebugSubcommand(string Name, int Least, int Most, IReadOnlyList<string> Help, CommandMethod Method)
{
    public bool Accepts(CommandContext context) =>
        context.Count >= Least && context.Count <= Most && Ascii.EqualsIgnoreCase(context[1], Name);
}
