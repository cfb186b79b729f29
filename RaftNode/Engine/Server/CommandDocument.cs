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
        # RaftNode commands

        This page is generated from the server's command table. To update it, run
        `dotnet run --project RaftNode -- --document-commands > docs/reference/commands.md`.

        RaftNode reports its version as Redis 8.8. For commands and options that exist in Redis 7.0, replies match Redis 7.0.15 byte for
        byte. Newer commands and options match Redis 8.8, or Valkey 9.1 if they exist only in Valkey. The tests in
        `tests/Conformance.Tests` verify this compatibility.

        For a command's syntax and complexity, run `COMMAND DOCS name` or see the
        [Redis documentation](https://redis.io/docs/latest/commands/).

        """;

    private const string ParsingDifferences =
        """

        ## Protocol parsing differences

        Client libraries don't send these requests. Like redis-server, RaftNode closes the connection after a protocol error.

        | Request | RaftNode | redis-server 7.0 |
        | --- | --- | --- |
        | An inline command over 64 KB | Returns `too big inline request`. Send an array instead. | Accepts slightly more, such as 70 KB |
        | A NUL byte in an inline command | Treats the byte as part of the argument | Waits indefinitely for the end of the line |
        | A NUL byte in an option, such as `NX\0x` | Returns `syntax error` | Ignores the rest of the option |
        | A NUL byte in a length prefix | Returns `invalid bulk length` or `invalid multibulk length` | Waits indefinitely |
        | A bulk string that doesn't match its declared length | Returns a protocol error | Skips two bytes and runs the command |
        | A length prefix that ends with LF instead of CRLF | Accepts the request | Waits for a CR or returns a protocol error |

        """;

    /// <summary>Gets a server setup in which all commands are available.</summary>
    public static ServerSetup Setup => ServerSetup.Read(CommandLine.Read(["--raft.enabled", "yes"]));

    public static string Generate(CommandTable table)
    {
        var text = new StringBuilder(Introduction);
        var commands = table.All.OrderBy(command => command.Name, StringComparer.Ordinal).ToList();
        WriteSupported(text, commands.Where(command => !IsRaftCommand(command)));
        WriteRaftCommands(text, commands.Where(IsRaftCommand));
        WriteMissing(text);
        WriteDifferences(text, commands);
        return text.Append(ParsingDifferences).ToString();
    }

    private static void WriteSupported(StringBuilder text, IEnumerable<Command> commands)
    {
        text.Append("\n## Supported commands\n\nSubcommands are in parentheses.\n\n| Group | Commands |\n| --- | --- |\n");
        foreach (var group in commands.GroupBy(command => command.Group!.Name).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            text.Append(CultureInfo.InvariantCulture, $"| {Title(group.Key)} | {string.Join(", ", group.Select(ListWithSubcommands))} |\n");
        }
    }

    private static void WriteRaftCommands(StringBuilder text, IEnumerable<Command> commands)
    {
        text.Append("\n## Raft commands\n\n")
            .Append("Redis doesn't have these commands. For their usage, see [Raft groups](raft.md#commands).\n\n")
            .Append("| Command | Description |\n| --- | --- |\n");
        foreach (var command in commands)
        {
            var syntax = $"{GetName(command)} {command.Arguments}".TrimEnd();
            text.Append(CultureInfo.InvariantCulture, $"| {Code(syntax)} | {Escape(command.Summary)} |\n");
        }
    }

    private static void WriteMissing(StringBuilder text)
    {
        text.Append("\n## Missing commands and options\n\n")
            .Append("RaftNode returns an error for these Redis 8.8 and Valkey 9.1 commands and options. ")
            .Append("A trailing `*` is a wildcard.\n\n| Area | Commands and options |\n| --- | --- |\n");
        foreach (var (area, names) in MissingCommands.All)
        {
            text.Append(CultureInfo.InvariantCulture, $"| {area} | {string.Join(", ", names.Select(Code))} |\n");
        }
    }

    private static void WriteDifferences(StringBuilder text, IEnumerable<Command> commands)
    {
        text.Append("\n## Differences from redis-server\n\n");
        foreach (var difference in commands.SelectMany(WithSubcommands)
            .Where(command => command.Difference is not null)
            .OrderBy(command => command.Name, StringComparer.Ordinal)
            .GroupBy(command => command.Difference, GetName))
        {
            text.Append(CultureInfo.InvariantCulture, $"- {string.Join(", ", difference.Select(Code))}: {difference.Key}\n");
        }
    }

    private static string ListWithSubcommands(Command command)
    {
        var name = Code(GetName(command));
        var subcommands = command.Subcommands.Select(subcommand => GetName(subcommand).Split(' ')[^1]).Order(StringComparer.Ordinal);
        return command.Subcommands.Count == 0 ? name : $"{name} ({string.Join(", ", subcommands.Select(Code))})";
    }

    private static bool IsRaftCommand(Command command) => command.Name.StartsWith("raft.", StringComparison.Ordinal);

    private static IEnumerable<Command> WithSubcommands(Command command) => command.Subcommands.Prepend(command);

    private static string GetName(Command command) => command.Name.ToUpperInvariant().Replace('|', ' ');

    private static string Code(string text) => $"`{Escape(text)}`";

    private static string Escape(string text) => text.Replace("|", "\\|");

    private static string Title(string group) => char.ToUpperInvariant(group[0]) + group[1..];
}
