using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>Tests that redis-server and redis-check-aof accept RaftNode's AOF, and that RaftNode loads the AOF of redis-server.</summary>
public sealed class AofExchangeTests : IDisposable
{
    private readonly TestAofDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Redis_loads_an_AOF_written_by_RaftNode()
    {
        IReadOnlyList<string> ours;
        using (var server = _folder.Start("aof-timestamp-enabled yes"))
        {
            using var connection = server.Connect();
            Fill(connection, seed: 1);
            ours = DataSet.Describe(connection.Execute, 0, 1, 2);
        }

        Assert.Contains("All AOF files and manifest are valid", _folder.Check(), StringComparison.Ordinal);
        await using var redis = await StartRedisAsync();
        using var reader = new TestConnection(redis.Endpoint.Port);
        Assert.NotEmpty(ours);
        Assert.Equal(ours, DataSet.Describe(reader.Execute, 0, 1, 2));
    }

    [Theory]
    [InlineData("aof-use-rdb-preamble yes")]
    [InlineData("aof-use-rdb-preamble no")]
    public async Task RaftNode_loads_an_AOF_written_by_Redis(string setting)
    {
        IReadOnlyList<string> theirs;
        await using (var redis = await StartRedisAsync(setting, "aof-timestamp-enabled yes"))
        {
            using var connection = new TestConnection(redis.Endpoint.Port);
            Fill(connection, seed: 2);
            connection.Execute("BGREWRITEAOF");
            Fill(connection, seed: 3);
            await Eventually.Is(() =>
                connection.Execute("INFO persistence").AsString().Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal));
            Fill(connection, seed: 4);
            theirs = DataSet.Describe(connection.Execute, 0, 1, 2);
            await redis.StopAsync();
        }

        using var server = _folder.Start();
        using var reader = server.Connect();
        Assert.NotEmpty(theirs);
        Assert.Equal(theirs, DataSet.Describe(reader.Execute, 0, 1, 2));
    }

    [Fact]
    public async Task Redis_and_RaftNode_can_append_to_the_same_AOF_in_turn()
    {
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            connection.Execute("RPUSH list ours");
        }

        await using (var redis = await StartRedisAsync())
        {
            using var connection = new TestConnection(redis.Endpoint.Port);
            connection.Execute("RPUSH list theirs");
            await redis.StopAsync();
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(["ours", "theirs"], connection.Execute("LRANGE list 0 -1").AsArray().Select(value => value.AsString()));
        }
    }

    [Fact]
    public void Redis_check_aof_detects_an_incomplete_transaction_at_the_end()
    {
        _folder.Write("*3|$3|SET|$1|a|$1|1|*1|$5|MULTI|*2|$4|INCR|$1|a|");

        Assert.Contains("is not valid", _folder.Check(), StringComparison.Ordinal);
    }

    private static void Fill(TestConnection connection, int seed)
    {
        var requests = new RandomRequests(new Random(seed), timeUnit: 100_000);
        for (var i = 0; i < 1000; i++)
        {
            var request = requests.Next();
            // Skip commands that start with B. In Redis, a blocking command doesn't time out until the next timer tick.
            if (request[0][0] != (byte)'B')
            {
                connection.Execute(request);
            }
        }
    }

    private Task<RedisProcess> StartRedisAsync(params string[] settings) =>
        RedisProcess.StartAsync([$"dir {_folder.Path}", "appendonly yes", .. settings]);
}
