using RedisTopologies;
using RedisTopologies.Testing;
using Xunit.Abstractions;

namespace Testing.Tests.Checks;

/// <summary>Tests which topologies lose acknowledged writes. An example in <c>Testing/README.md</c> is copied from this file.</summary>
[Trait("Duration", "Long")]
public sealed class TopologyLossTests(ITestOutputHelper output)
{
    /// <summary>A key of the last master in a cluster, so that a test fails if the first master is targeted by mistake.</summary>
    private const string Key = "{foo}ids";

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Only_Raft_keeps_every_acknowledged_write()
    {
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddRedisReplication("replication").WithRuntime(RedisRuntime.Process).WithFaultInjection();
            app.AddRedisSentinel("sentinel").WithRuntime(RedisRuntime.Process).WithFaultInjection();
            app.AddRedisCluster("cluster").WithRuntime(RedisRuntime.Process).WithFaultInjection();
            app.AddRedisRaft("raft").WithFaultInjection();
        });

        async Task CheckAsync(Fault fault, string name)
        {
            var topology = application.Topology(name);
            await using var list = new IdList(topology.Options, Key);
            var start = TimeProvider.System.GetTimestamp();
            var report = await topology.CheckWritesAsync(fault, list.AddAsync, list.ReadAsync);
            output.WriteLine($"{report} (checked in {TimeProvider.System.GetElapsedTime(start).TotalSeconds:0.0} s)");
            report.SaveTimeline(Path.Combine(AppContext.BaseDirectory, "TestResults", $"{report.Fault}.html"));

            Assert.True(name == "raft" == (report.Lost.Count == 0), $"{report}");
            Assert.Empty(report.Duplicated.Concat(report.Unexpected));
            Assert.Contains(report.Writes.TakeLast(5), write => write.Outcome == WriteOutcome.Stored);
        }

        string[] names = ["replication", "sentinel", "cluster", "raft"];
        await Task.WhenAll(names.Select(name => CheckAsync(Fault.PartitionPrimary(), name)));
        await Task.WhenAll(names.Select(name => CheckAsync(Fault.KillPrimaryWithReplicationLag(TimeSpan.FromMilliseconds(200)), name)));

        var cluster = application.Topology("cluster");
        await using var clusterList = new IdList(cluster.Options, Key);
        var otherShard = await Assert.ThrowsAsync<FaultCheckException>(() =>
            cluster.CheckWritesAsync(Fault.PartitionPrimary().ForKey("bar"), clusterList.AddAsync, clusterList.ReadAsync));
        Assert.Contains($"went to {await cluster.PrimaryAsync(Key)} and not to", otherShard.Message, StringComparison.Ordinal);
        var otherTopology = await Assert.ThrowsAsync<FaultCheckException>(() =>
            application.Topology("sentinel").CheckWritesAsync(Fault.PartitionPrimary(), clusterList.AddAsync, clusterList.ReadAsync));
        Assert.Contains("didn't change any data in sentinel", otherTopology.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_fault_without_a_duration_outlasts_the_default_detection_time_of_Sentinel()
    {
        await using var application = await TestApplication.StartAsync(app => app.AddRedisSentinel("sentinel")
            .WithRuntime(RedisRuntime.Process).WithFaultInjection().WithFailoverTimes(downAfter: TimeSpan.FromSeconds(30)));
        var topology = application.Topology("sentinel");
        await using var list = new IdList(topology.Options, Key);

        var report = await topology.CheckWritesAsync(Fault.PartitionPrimary(), list.AddAsync, list.ReadAsync);

        Assert.True(report.Lost.Count > 0, $"{report}");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_fault_without_a_duration_waits_for_a_late_failover_and_a_check_without_a_failover_warns()
    {
        // Detection takes longer than the default 5 seconds, and leaves almost none of the brief fault for an election.
        var detection = TimeSpan.FromMilliseconds(6990);
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddRedisSentinel("sentinel").WithRuntime(RedisRuntime.Process).WithFaultInjection().WithFailoverTimes(downAfter: detection);
            app.AddRedisCluster("cluster").WithRuntime(RedisRuntime.Process).WithFaultInjection()
                .WithFailoverTimes(clusterNodeTimeout: detection);
        });

        async Task CheckAsync(string name)
        {
            var topology = application.Topology(name);
            await using var list = new IdList(topology.Options, Key);
            var brief = await topology.CheckWritesAsync(Fault.PartitionPrimary(TimeSpan.FromSeconds(7)), list.AddAsync, list.ReadAsync);
            var extended = await topology.CheckWritesAsync(Fault.PartitionPrimary(), list.AddAsync, list.ReadAsync);

            Assert.True(extended.Lost.Count > 0, $"{extended}");
            Assert.True(brief.Lost.Count > 0 != $"{brief}".Contains("No failover", StringComparison.Ordinal), $"{brief}");
        }

        await Task.WhenAll(CheckAsync("sentinel"), CheckAsync("cluster"));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task An_app_on_a_Raft_group_keeps_every_order_that_it_confirmed()
    {
        await using var shop = await TestApplication.StartAsync(app =>
            app.AddProject<Projects.Shop>("api").WithReference(app.AddRedisRaft("cache").WithFaultInjection()));
        using var api = shop.CreateHttpClient("api");
        var cache = shop.Topology("cache");

        var report = await cache.CheckWritesAsync(Fault.PartitionPrimary(),
            write: n => api.PostAsJsonAsync("/orders", new { id = n }),
            readBack: () => api.GetFromJsonAsync<int[]>("/orders/ids"));
        report.AssertNoneLostOrDuplicated();

        Assert.NotEmpty(report.Stored);
    }
}
