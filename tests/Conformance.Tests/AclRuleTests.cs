using System.Text;
using System.Text.RegularExpressions;
using RedisLib.Resp;

namespace Conformance.Tests;

/// <summary>Verifies that RaftNode accepts ACL rules that name any command or category of newer Redis and Valkey versions.</summary>
public sealed partial class AclRuleTests(ServersUnderTest servers) : IClassFixture<ServersUnderTest>
{
    [Fact]
    public async Task ACL_rules_accept_every_command_and_category_of_newer_servers()
    {
        var definitions = (await Task.WhenAll(NewerServer.All.Select(CommandDefinition.RecordedAsync))).SelectMany(one => one.Values);
        var names = definitions.SelectMany(one => Category().Matches(one.Info).Select(match => match.Value).Append(one.Name)).Distinct();
        var rules = string.Join(' ', names.Select(name => $"+{name} -{name}"));
        await using var connection = await RawConnection.OpenAsync(servers.RaftNode, RespVersion.Resp3);

        var reply = await connection.ExecuteAsync(Encoding.ASCII.GetBytes($"ACL SETUSER newer {rules}\r\n"));

        Assert.Equal("+OK\r\n", Encoding.ASCII.GetString(reply));
    }

    [GeneratedRegex("@[a-z]+", RegexOptions.NonBacktracking)]
    private static partial Regex Category();
}
