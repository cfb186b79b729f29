using RedisLib;
using RedisLib.Connections;

namespace RaftNode.Tests.Server.Features.Info;

/// <summary>
/// Tests that INFO has no duplicate fields. Several features add fields to the same section, and clients use the last value of a duplicate.
/// </summary>
public sealed class InfoLinesTests
{
    [Fact]
    public async Task INFO_has_no_duplicate_fields_and_counts_functions()
    {
        await using var server = await InProcess.StartAsync();
        await using var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = server.Endpoint });
        await connection.WaitUntilConnectedAsync();
        await connection.SendAsync(
            RedisCommand.Create("FUNCTION", "LOAD", "#!lua name=sums\nredis.register_function('one', function() return 1 end)"));

        var lines = (await connection.SendAsync(RedisCommand.Create("INFO", "everything"))).AsString().Split("\r\n").Where(line =>
            line.Contains(':', StringComparison.Ordinal)).ToArray();

        Assert.Empty(
            lines.GroupBy(line => line.Split(':')[0], StringComparer.Ordinal).Where(name => name.Count() > 1).Select(name => name.Key));
        Assert.Contains("number_of_functions:1", lines);
    }
}
