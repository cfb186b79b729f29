using TestServers;

namespace RaftNode.Tests.Server.Exchange;

/// <summary>Tests that RaftNode and redis-server can each restore the other's FUNCTION DUMP payload.</summary>
public sealed class FunctionPayloadTests
{
    private const int Libraries = 10;

    [Theory]
    [InlineData("rdbcompression yes")]
    [InlineData("rdbcompression no")]
    public async Task Function_payloads_round_trip_between_RaftNode_and_Redis(string setting)
    {
        using var ours = new InProcessServer(setting);
        await using var redis = await RedisProcess.StartAsync(setting);
        using var connection = ours.Connect();
        using var redisConnection = new TestConnection(redis.Endpoint.Port);
        SampleFunctions.Load(connection, 0, Libraries);
        var expected = SampleFunctions.Describe(connection);

        Move(connection, redisConnection);
        Assert.Equal(expected, SampleFunctions.Describe(redisConnection));

        Move(redisConnection, connection);
        Assert.Equal(expected, SampleFunctions.Describe(connection));
    }

    /// <summary>Moves all function libraries from one server to another, replacing the target's libraries.</summary>
    private static void Move(TestConnection from, TestConnection to)
    {
        var payload = from.Execute("FUNCTION DUMP").AsBytes();
        Assert.Equal("OK", from.Execute("FUNCTION FLUSH").ToString());
        Assert.Equal("OK", to.Execute(["FUNCTION"u8.ToArray(), "RESTORE"u8.ToArray(), payload, "FLUSH"u8.ToArray()]).ToString());
    }
}
