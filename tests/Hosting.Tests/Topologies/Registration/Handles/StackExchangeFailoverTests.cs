using StackExchange.Redis;
using TestServers;

namespace Hosting.Tests.Topologies.Registration.Handles;

public sealed class StackExchangeFailoverTests
{
    [Fact]
    public async Task StackExchange_Redis_follows_a_master_replica_failover_without_its_periodic_role_check()
    {
        await using var application = await TestApplication.BeginAsync(builder =>
            TestTopologies.Upgrade(builder.AddRedis("cache"), RedisLib.RedisMode.MasterReplica));
        await application.WaitUntilHealthyAsync("cache");
        var connectionString = await application.Resource<RedisTopologyResource>("cache").ConnectionStringExpression
            .GetValueAsync(application.Deadline);
        await using var client = await ConnectionMultiplexer.ConnectAsync($"{connectionString},configCheckSeconds=0,keepAlive=3600");
        var before = client.GetServers().Single(server => !server.IsReplica);

        await application.ExecuteAsync("cache", "fail-over");

        await Eventually.Is(() => Task.FromResult(before.IsReplica && client.GetServers().Any(server => !server.IsReplica)));
        Assert.True(await client.GetDatabase().StringSetAsync("key", "value"));
    }
}
