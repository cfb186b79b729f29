using System.Text.RegularExpressions;
using RaftNode.Server;

namespace Conformance.Tests;

/// <summary>Compares COMMAND INFO and COMMAND DOCS with Redis 7.0, and with the definitions recorded from newer servers.</summary>
public sealed partial class CommandTableTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    /// <summary>The commands that a standalone RaftNode server supports but Redis and Valkey don't.</summary>
    private static readonly string[] OwnCommands = ["raft.trace"];

    /// <summary>
    /// The commands that intentionally differ from Redis by having the <c>denyoom</c> flag. See docs/reference/commands.md.
    /// </summary>
    private static readonly string[] WithOwnFlags = ["hexpire", "hexpireat", "hpexpire", "hpexpireat"];

    [Fact]
    public Task Every_command_has_the_flags_and_keys_of_a_reference_server() =>
        CompareAsync(
            definition => WithOwnFlags.Contains(definition.Name) ? definition.Info.Replace("denyoom, ", "") : definition.Info,
            "Fix the command's definition.");

    [Fact]
    public Task Every_command_documents_the_arguments_of_a_reference_server() =>
        CompareAsync(definition => definition.Arguments, "Fix Arguments in the command's definition. ArgumentSyntax has the notation.");

    [Fact]
    public async Task The_documentation_lists_exactly_the_commands_and_options_that_are_missing()
    {
        var ours = (await CommandDefinition.ReadAsync(servers.RaftNode)).Values.SelectMany(GetFeatures).ToHashSet();
        var missing = new List<string>();
        foreach (var server in NewerServer.All)
        {
            missing.AddRange((await CommandDefinition.RecordedAsync(server)).Values.SelectMany(GetFeatures).Except(ours));
        }

        var listed = MissingCommands.All.SelectMany(row => row.Names).ToArray();

        Assert.DoesNotContain(missing, feature => !Array.Exists(listed, name => Covers(name, feature)));
        Assert.DoesNotContain(listed, name => !missing.Exists(feature => Covers(name, feature)));
        Assert.DoesNotContain(ours, feature => Array.Exists(listed, name => Covers(name, feature)));

        static bool Covers(string name, string feature) =>
            $"{feature} ".StartsWith(name.EndsWith('*') ? name[..^1] : $"{name} ", StringComparison.Ordinal);
    }

    /// <summary>Returns a command's name, plus one entry for each of its keyword options in the form <c>NAME KEYWORD</c>.</summary>
    private static IEnumerable<string> GetFeatures(CommandDefinition definition)
    {
        var name = definition.Name.ToUpperInvariant().Replace('|', ' ');
        return Keyword().Matches(definition.Arguments).Select(keyword => $"{name} {keyword.Value}").Prepend(name);
    }

    [GeneratedRegex("[A-Z][A-Z0-9_-]*(?=:)", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Keyword();

    private async Task CompareAsync(Func<CommandDefinition, string> part, string advice)
    {
        var references = new Dictionary<string, Dictionary<string, CommandDefinition>>
        {
            ["Redis 7.0"] = await CommandDefinition.ReadAsync(servers.Redis),
        };
        foreach (var server in NewerServer.All)
        {
            references[server.Name] = await CommandDefinition.RecordedAsync(server);
        }

        var differences = string.Join(
            '\n',
            from ours in (await CommandDefinition.ReadAsync(servers.RaftNode)).Values
            where !OwnCommands.Contains(ours.Name)
            let theirs = references.Where(one => one.Value.ContainsKey(ours.Name))
                .Select(one => (one.Key, Text: part(one.Value[ours.Name])))
            where theirs.All(one => one.Text != part(ours))
            orderby ours.Name
            select $"{ours.Name}\n  {"RaftNode",-10} {part(ours)}{string.Concat(theirs.Select(one => $"\n  {one.Key,-10} {one.Text}"))}");

        Assert.True(differences.Length == 0, $"{advice}\n{differences}");
    }
}
