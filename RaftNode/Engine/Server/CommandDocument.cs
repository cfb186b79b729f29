using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Configuration;

namespace RaftNode.Server;

/// <summary>Generates <c>docs/reference/commands.md</c> from the command table.</summary>
internal static class CommandDocument
{
    private const string Introduction =
        """
        # Commands of RaftNode

        This page is generated from the server's command table. To update it, run
        `dotnet run --project RaftNode -- --document-commands > docs/reference/commands.md`.

        RaftNode reports itself as Redis 8.8. Commands and options that Redis 7.0 has reply as Redis 7.0.15 does, byte for byte. Newer ones
        reply as Redis 8.8 does, or as Valkey 9.1 does if only Valkey has them. `tests/Conformance.Tests` checks this. The next sections
        list the deliberate differences and [what is missing](#missing-commands-and-options).

        ## Requests that redis-server reads differently

        Client libraries send none of these. After a protocol error the server closes the connection, as redis-server does.

        | request | RaftNode | redis-server 7.0 |
        | --- | --- | --- |
        | an inline command (a plain line) over 64 KB | `too big inline request`; send an array | takes a little more, such as 70 KB |
        | a NUL byte in an inline command | takes it as a byte of the argument | waits for the end of the line for ever |
        | a NUL byte in an option, such as `NX\0x` | `syntax error` | ignores the rest of the option |
        | a NUL byte in a length | `invalid bulk length` or `invalid multibulk length` | waits for ever |
        | a string of another length than announced | `a string does not end where its length says` | skips two bytes unseen and executes |
        | a length that ends with LF alone | accepts it | waits for a CR, or answers a protocol error |

        """;

    /// <summary>Gets a server setup in which all commands are available.</summary>
    public static ServerSetup Setup => ServerSetup.Read(CommandLine.Read(["--raft.enabled", "yes"]));

    public static string Of(CommandTable table)
    {
        var text = new StringBuilder(Introduction);
        WriteMissing(text);
        WriteDifferences(text, table);
        foreach (var group in table.All.GroupBy(command => command.Group!.Name).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"\n## {Title(group.Key)}\n\n| command | since | time | what it does |\n| --- | --- | --- | --- |\n");
            foreach (var command in group.OrderBy(command => command.Name, StringComparer.Ordinal))
            {
                WriteRows(text, command);
            }
        }

        return text.ToString();
    }

    private static void WriteMissing(StringBuilder text)
    {
        text.Append("\n## Missing commands and options\n\nRedis 8.8 or Valkey 9.1 has these, and RaftNode replies with an error. ")
            .Append("`*` stands for the rest of a name.\n\n| area | commands and options |\n| --- | --- |\n");
        foreach (var (area, names) in MissingCommands.All)
        {
            text.Append(CultureInfo.InvariantCulture, $"| {area} | {string.Join(", ", names.Select(Code))} |\n");
        }
    }

    private static void WriteDifferences(StringBuilder text, CommandTable table)
    {
        text.Append("\n## Differences from redis-server\n\n");
        foreach (var command in table.All.SelectMany(Whole)
            .Where(command => command.Difference is not null)
            .OrderBy(command => command.Name, StringComparer.Ordinal))
        {
            text.Append(CultureInfo.InvariantCulture, $"- `{NameOf(command)}`: {command.Difference}\n");
        }
    }

    private static void WriteRows(StringBuilder text, Command command)
    {
        if (command.Subcommands.Count == 0 || command.Arity == -1)
        {
            WriteRow(text, command);
        }

        foreach (var subcommand in command.Subcommands.OrderBy(subcommand => subcommand.Name, StringComparer.Ordinal))
        {
            WriteRow(text, subcommand);
        }
    }

    private static void WriteRow(StringBuilder text, Command command) => text.Append(
        CultureInfo.InvariantCulture,
        $"| {Code($"{NameOf(command)} {command.Arguments}".TrimEnd())} | {command.Since} | {Escaped(command.Complexity)} "
        + $"| {Escaped(command.Summary)} |\n");

    private static IEnumerable<Command> Whole(Command command) => command.Subcommands.Prepend(command);

    private static string NameOf(Command command) => command.Name.ToUpperInvariant().Replace('|', ' ');

    private static string Code(string text) => $"`{Escaped(text)}`";

    private static string Escaped(string text) => text.Replace("|", "\\|");

    private static string Title(string group) => char.ToUpperInvariant(group[0]) + group[1..];
}
