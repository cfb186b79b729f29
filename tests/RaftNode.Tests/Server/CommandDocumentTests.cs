using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Commands;
using RaftNode.Server;

namespace RaftNode.Tests.Server;

public sealed class CommandDocumentTests
{
    [Fact]
    public void The_command_reference_matches_the_command_table()
    {
        using var server = RedisServer.Create(CommandDocument.Setup, TimeProvider.System, NullLogger.Instance);

        Assert.True(
            File.ReadAllText(DocumentPath()) == CommandDocument.Generate(server.Commands),
            "docs/reference/commands.md is stale: dotnet run --project RaftNode -- --document-commands > docs/reference/commands.md");
    }

    [Theory]
    [InlineData("| Transactions | `DISCARD`, `EXEC`, `MULTI`, `UNWATCH`, `WATCH` |")]
    [InlineData("`SLOWLOG` (`GET`, `HELP`, `LEN`, `RESET`)")]
    [InlineData(@"| `RAFT.PROXY (YES \| ONCE \| NO)` |")]
    [InlineData("- `FUNCTION KILL`, `SCRIPT KILL`: ")]
    public void The_command_reference_lists_names_raft_syntax_and_shared_differences(string expected)
    {
        using var server = RedisServer.Create(CommandDocument.Setup, TimeProvider.System, NullLogger.Instance);

        Assert.Contains(expected, CommandDocument.Generate(server.Commands), StringComparison.Ordinal);
    }

    [Fact]
    public void The_argument_syntax_of_every_command_can_be_parsed()
    {
        using var server = RedisServer.Create(CommandDocument.Setup, TimeProvider.System, NullLogger.Instance);

        foreach (var command in server.Commands.All.SelectMany(command => command.Subcommands.Prepend(command)))
        {
            Assert.Equal(command.Arguments.Length == 0, ArgumentSyntax.Parse(command.Arguments).Count == 0);
        }
    }

    private static string DocumentPath([System.Runtime.CompilerServices.CallerFilePath] string source = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(source)!, "../../../docs/reference/commands.md"));
}
