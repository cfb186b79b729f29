using Other = StackExchange.Redis;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>
/// Verifies that Sentinel clients can discover the leader of a Raft group by using the variables from a resource reference.
/// </summary>
public sealed class RaftDiscoveryTests
{
    [Fact]
    public void The_service_name_is_a_variable_but_not_part_of_the_connection_string()
    {
        IResourceWithConnectionString group = TestApplication.NewBuilder().AddRedisRaft("cache").Resource;

        Assert.Equal("cache", group.GetConnectionProperties().Single(property => property.Key == "ServiceName").Value.ValueExpression);
        Assert.DoesNotContain("serviceName", group.ConnectionStringExpression.ValueExpression, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restricted_user_finds_the_leader_and_may_subscribe_only_to_failover_events()
    {
        IResourceWithConnectionString user = null!;
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var group = builder.AddRedisRaft("cache", nodes: 1).WithTls(false).WithUser("shop", "~shop:* +@read +@write -@dangerous");
            user = group.AsUser("shop").Resource;
            return group;
        });
        var options = Other.ConfigurationOptions.Parse((await user.GetConnectionStringAsync())!);
        await using var sentinel = await Other.ConnectionMultiplexer.SentinelConnectAsync(options);
        var server = sentinel.GetServers().Single();

        var masters = await server.SentinelMastersAsync();
        await sentinel.GetSubscriber().SubscribeAsync(Other.RedisChannel.Literal("+switch-master"));

        Assert.Equal(["cache", "mymaster"], masters.Select(master => master.Single(field => field.Key == "name").Value));
        Assert.NotNull(await server.SentinelGetMasterAddressByNameAsync("cache"));
        Assert.Empty(await server.SentinelReplicasAsync("cache"));
        Assert.Empty(await server.SentinelSentinelsAsync("cache"));
        Assert.Equal("OK", (await application.RunAsync("cache-1", "ACL", "DRYRUN", "shop", "PSUBSCRIBE", "[-+]sdown")).AsString());
        Assert.Contains("no permissions", (await application.RunAsync("cache-1", "ACL", "DRYRUN", "shop", "PSUBSCRIBE", "*")).AsString());
    }
}
