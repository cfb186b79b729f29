using TestServers;

namespace RaftNode.Tests.Server.Exchange;

/// <summary>Tests that RaftNode and redis-server can each restore the other's FUNCTION DUMP payload.</summary>
public sealed class FunctionPayloadTests
{
    private const int Libraries = 10;

    [Theory]
    [InlineData("rdbcompression yes")]
    [InlineData("rdbcompression no")]
    public async Task Libraries_travel_as_payloads_both_ways(string setting)
    {
        using var ours = new InProcessServer(setting);
        await using var redis = await RedisProcess.StartAsync(setting);
        using var connection = ours.Connect();
        using var asking = new TestConnection(redis.Endpoint.Port);
        ManyFunctions.Load(connection, 0, Libraries);
        var expected = ManyFunctions.Describe(connection);

        Move(connection, asking);
        Assert.Equal(expected, ManyFunctions.Describe(asking));

        Move(asking, connection);
        Assert.Equal(expected, ManyFunctions.Describe(connection));
    }

    /// <summary>Moves all function libraries from one server to another, replacing the target's libraries.</summary>
    private static void Move(TestConnection from, TestConnection to)
    {
        var payload = from.Ask("FUNCTION DUMP").AsBytes();
        Assert.Equal("OK", from.Ask("FUNCTION FLUSH").ToString());
        Assert.Equal("OK", to.Ask(["FUNCTION"u8.ToArray(), "RESTORE"u8.ToArray(), payload, "FLUSH"u8.ToArray()]).ToString());
    }
}
