using System.Net;
using System.Net.Sockets;
using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using KitApplication = RedisTopologies.Testing.TestApplication;

namespace Hosting.Tests.Control;

/// <summary>Tests topologies that run in containers, with clients both inside and outside the container network.</summary>
[Trait("Needs", "Containers")]
public sealed class ContainerRunTests
{
    [ContainerTheory]
    [NightlyData(RedisMode.MasterReplica)]
    [NightlyData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task A_container_topology_is_reachable_at_the_loopback_address_of_the_host_and_of_its_nodes(RedisMode mode)
    {
        await using var application = await StartAsync(mode);
        var topology = application.Resource<RedisTopologyResource>("cache");
        var inside = (await application.PropertyAsync("cache-1", "container.id"))!;
        var password = await topology.PasswordParameter!.GetValueAsync(application.Deadline);
        foreach (var node in topology.Nodes)
        {
            Assert.Equal("PONG", (await application.RunAsync(node.Name, "PING")).AsString());
            var endpoint = node.GetEndpoint(RedisTopologyResource.EndpointName);
            Assert.Equal("127.0.0.1", endpoint.Host);
            Assert.Equal("PONG", await ContainerEngine.RunAsync(
                "exec", "-e", $"REDISCLI_AUTH={password}", inside, "redis-cli", "-h", endpoint.Host, "-p", $"{endpoint.Port}", "PING"));
        }
    }

    [HostAddressContainerTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Nightly")]
    public async Task Any_container_can_use_a_cluster_that_announces_a_host_address(bool hasFaults)
    {
        var address = $"{ContainerEngine.HostAddress}";
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisCluster("cache").WithTestImage().WithPassword(null).WithAnnounceAddress(address)
                .WithFaultInjection(hasFaults),
            RedisRuntime.Container);
        var seed = RedisConnectionString.Parse(RedisMode.Cluster, (await application.ConnectionStringAsync("cache"))!).Endpoints[0];

        Assert.Equal("OK\nOK\nOK", await ContainerEngine.RunAsync(
            "run", "--rm", $"{ContainerEngine.Image}:{ContainerEngine.Tag}",
            "sh", "-c", $"for key in a b c; do redis-cli -c -h {address} -p {seed.Port} SET $key value; done"));
        if (hasFaults)
        {
            await application.ExecuteAsync("cache-1", "partition");
            await application.WaitForRoleAsync("cache-4", "master");
        }
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_cluster_keeps_its_keys_when_a_shard_is_added_and_removed()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisCluster("cache", replicasPerMaster: 0).WithSpareNodes(1).WithTestImage(), RedisRuntime.Container);
        await using var redis = await application.ConnectAsync("cache");
        var keys = Enumerable.Range(0, 200).Select(number => $"key:{number}").ToArray();
        await Task.WhenAll(keys.Select(async key => await redis.WriteAsync(key, "value"u8.ToArray())));

        await application.ExecuteAsync("cache", "add-shard");
        Assert.NotEqual(0, (await application.RunAsync("cache-4", "DBSIZE")).AsInt64());
        await application.ExecuteAsync("cache", "remove-shard");

        Assert.All(await Task.WhenAll(keys.Select(async key => (await redis.ReadAsync(key)).Text)), text => Assert.Equal("value", text));
    }

    [ContainerTheory]
    [InlineData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    public async Task A_killed_master_container_is_recreated_as_a_replica(RedisMode mode)
    {
        await using var application = await StartAsync(mode);
        await TestTopologies.AssertKilledMasterRejoinsAsync(application, mode);
    }

    [ContainerTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Nightly")]
    public async Task The_test_kit_kills_or_pauses_a_master_container_and_recovers_it(bool isPaused)
    {
        await using var application = await KitApplication.StartAsync(app =>
            app.AddRedisSentinel("cache").WithTestImage().WithRuntime(RedisRuntime.Container));
        var cache = application.Topology("cache");
        var lost = await cache.PrimaryAsync();

        await (isPaused ? cache.PausePrimaryAsync() : cache.KillPrimaryAsync());

        Assert.NotSame(lost, await cache.PrimaryAsync());
        await cache.RecoverAsync();
        Assert.Equal("replica", lost.Role);
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_recreated_sentinel_monitors_the_master_again()
    {
        await using var application = await StartAsync(RedisMode.Sentinel);
        await application.ExecuteAsync("cache-sentinel-1", KnownResourceCommands.RestartCommand);
        await application.WaitForRoleAsync("cache-sentinel-1", "sentinel");
        await application.WaitForPropertyAsync("cache-sentinel-1", "redis.master", master => master == "cache-1");
        await application.WaitUntilHealthyAsync("cache");
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_topology_fails_to_start_if_a_fixed_port_is_in_use()
    {
        using var other = new TcpListener(IPAddress.Any, 0);
        other.Start();
        await using var application = await TestApplication.BeginAsync(builder => TestTopologies.Add(builder, RedisMode.MasterReplica)
            .WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithRuntime(RedisRuntime.Container)
            .WithPorts(((IPEndPoint)other.LocalEndpoint).Port));
        var failed = await application.WaitForStateAsync("cache", KnownResourceStates.FailedToStart);
        Assert.StartsWith(
            "cache-1 failed to start",
            (string)failed.Properties.Single(one => one.Name == NodeStatus.TopologyProperty).Value!,
            StringComparison.Ordinal);
    }

    private static Task<TestApplication> StartAsync(RedisMode mode) => TestApplication.StartAsync(
        builder => TestTopologies.Add(builder, mode).WithImage(ContainerEngine.Image, ContainerEngine.Tag), RedisRuntime.Container);
}
