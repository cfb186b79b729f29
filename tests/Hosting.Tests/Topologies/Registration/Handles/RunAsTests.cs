using Hosting.Tests.Publishing;
using Microsoft.Extensions.Configuration;
using RedisLib;

namespace Hosting.Tests.Topologies.Registration.Handles;

public sealed class RunAsTests
{
    private static readonly RedisMode[] Modes = [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster, RedisMode.Raft];

    [Theory]
    [InlineData(RedisMode.MasterReplica, 3)]
    [InlineData(RedisMode.Sentinel, 6)]
    [InlineData(RedisMode.Cluster, 6)]
    [InlineData(RedisMode.Raft, 3)]
    public async Task A_run_gets_the_topology_with_fault_injection(RedisMode mode, int nodes)
    {
        var builder = TestApplication.NewBuilder();
        var redis = builder.AddRedis("cache");

        Assert.Same(redis, TestTopologies.RunAs(redis, mode, topology => topology.WithRuntime(RedisRuntime.Process)));
        await using var application = await builder.PrepareAsync();

        var topology = redis.AsTopology().Resource;
        Assert.Equal((mode, nodes, true), (topology.Mode, topology.Nodes.Count(), topology.CreatePlan().Faults.HasRelay));
    }

    [Fact]
    public async Task Fault_injection_makes_a_plain_Redis_one_server_and_leaves_a_topology_as_it_is()
    {
        var builder = TestApplication.NewBuilder();
        var plain = builder.AddRedis("plain").WithFaultInjection().WithFaultInjection();
        var watched = builder.AddRedis("watched").WithSentinel().WithFaultInjection();
        await using var application = await builder.PrepareAsync();

        Assert.Equal(
            [(1, true), (6, true)],
            new[] { plain, watched }.Select(one => one.AsTopology().Resource.CreatePlan())
                .Select(plan => (plan.Nodes.Count, plan.Faults.HasRelay)));
    }

    [Fact]
    public void The_arguments_set_the_size()
    {
        var builder = TestApplication.NewBuilder();
        IResourceBuilder<RedisResource>[] resources =
        [
            builder.AddRedis("pair").RunAsReplication(replicas: 1),
            builder.AddRedis("watched").RunAsSentinel(replicas: 3, sentinels: 5),
            builder.AddRedis("shards").RunAsCluster(masters: 4, replicasPerMaster: 2),
            builder.AddRedis("group").RunAsRaft(nodes: 5, spareNodes: 1),
        ];

        Assert.Equal(
            [(2, 0, 1, 0), (4, 5, 1, 0), (12, 0, 4, 0), (6, 0, 1, 1)],
            resources.Select(redis => redis.AsTopology().Resource.Shape).Select(s => (s.DataNodes, s.Sentinels, s.Masters, s.Spares)));
    }

    [Fact]
    public void The_callback_can_turn_fault_injection_off()
    {
        var redis = TestApplication.NewBuilder().AddRedis("cache").RunAsSentinel(topology => topology.WithFaultInjection(false));

        Assert.False(redis.AsTopology().Resource.Settings.FaultInjection);
    }

    [Theory]
    [InlineData("manifest", false)]
    [InlineData("manifest", true)]
    [InlineData("compose", true)]
    [InlineData("kubernetes", true)]
    public async Task The_published_files_and_log_are_the_same_as_without_the_call(string target, bool hasOtherTopology)
    {
        using PublishedApp plain = new(), local = new();
        var expected = await plain.PublishAsync(target, builder => AddApp(builder, (redis, _) => redis));
        var actual = await local.PublishAsync(target, builder => AddApp(builder, (redis, mode) =>
            (redis.Resource.Name.StartsWith("plain", StringComparison.Ordinal) ? redis : TestTopologies.RunAs(redis, mode))
                .WithFaultInjection().WithDrill(_ => Assert.Fail("The callback ran."))));

        Assert.Contains(expected.Values, text => text.Contains("raft-stored", StringComparison.Ordinal));
        Assert.Equal(expected, actual);
        Assert.Equal(plain.Log, local.Log);

        void AddApp(
            IDistributedApplicationBuilder builder, Func<IResourceBuilder<RedisResource>, RedisMode, IResourceBuilder<RedisResource>> call)
        {
            var app = builder.AddContainer("app", "app");
            Reference(call(builder.AddRedis("plain").WithDataVolume(), default));
            foreach (var mode in Modes)
            {
                var name = mode.ToString().ToLowerInvariant();
                Reference(call(builder.AddRedis(name), mode));
                Reference(call(builder.AddRedis($"{name}-stored").WithDataVolume(), mode));
#pragma warning disable CS0618 // PublishAsConnectionString is obsolete, but existing AppHosts call it.
                Reference(call(builder.AddRedis($"{name}-before").PublishAsConnectionString(), mode));
                Reference(call(builder.AddRedis($"{name}-after"), mode).PublishAsConnectionString());
#pragma warning restore CS0618
            }

            if (hasOtherTopology)
            {
                Reference(builder.AddRedis("other").WithSentinel());
            }

            void Reference(IResourceBuilder<RedisResource> redis) => app.WithReference(redis).WaitFor(redis);
        }
    }

    [Fact]
    public void Publishing_neither_runs_the_callback_nor_registers_anything()
    {
        var builder = NewBuilder(isPublishing: true);
        foreach (var mode in Modes)
        {
            var redis = builder.AddRedis($"cache-{mode}");
            var before = Registrations();

            TestTopologies.RunAs(redis, mode, _ => Assert.Fail("The callback ran."));

            Assert.Equal(before, Registrations());

            object[] Registrations() =>
                [.. builder.Resources, .. builder.Services, .. redis.Resource.Annotations, .. builder.Configuration.AsEnumerable()];
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_invalid_size_is_rejected_in_both_modes_and_leaves_the_resource_unchanged(bool isPublishing)
    {
        var builder = NewBuilder(isPublishing);
        var redis = builder.AddRedis("cache");

        Assert.Throws<ArgumentOutOfRangeException>("replicas", () => redis.RunAsReplication(replicas: -1));
        Assert.Throws<ArgumentOutOfRangeException>("replicas", () => redis.RunAsSentinel(replicas: 0));
        Assert.Throws<ArgumentOutOfRangeException>("sentinels", () => redis.RunAsSentinel(sentinels: 0));
        Assert.Throws<ArgumentOutOfRangeException>("masters", () => redis.RunAsCluster(masters: 2));
        Assert.Throws<ArgumentOutOfRangeException>("replicasPerMaster", () => redis.RunAsCluster(replicasPerMaster: -1));
        Assert.Throws<ArgumentOutOfRangeException>("nodes", () => redis.RunAsRaft(nodes: 0));
        Assert.Throws<ArgumentOutOfRangeException>("spareNodes", () => redis.RunAsRaft(spareNodes: -1));
        Assert.All(Modes, mode => Assert.Throws<ArgumentNullException>("builder", () => TestTopologies.RunAs(null!, mode)));
        Assert.Contains(redis.Resource, builder.Resources);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_topology_method_is_rejected_in_both_modes(bool isPublishing)
    {
        var builder = NewBuilder(isPublishing);
        Func<object>[] calls =
        [
            () => builder.AddRedis("twice").RunAsSentinel().RunAsRaft(),
            () => builder.AddRedis("before").RunAsSentinel().WithSentinel(),
            () => builder.AddRedis("after").WithSentinel().RunAsRaft(),
            () => builder.AddRedisSentinel("direct").AsRedis().RunAsRaft(),
        ];

        Assert.All(calls, call => Assert.Contains(
            "already a topology. Call only one of RunAs",
            Assert.Throws<DistributedApplicationException>(call).Message,
            StringComparison.Ordinal));
    }

    [Fact]
    public void AsTopology_in_publish_mode_recommends_the_callback()
    {
        var redis = NewBuilder(isPublishing: true).AddRedis("cache").RunAsSentinel();

        var failure = Assert.Throws<DistributedApplicationException>(redis.AsTopology);

        Assert.Contains("callback", failure.Message, StringComparison.Ordinal);
    }

    private static IDistributedApplicationBuilder NewBuilder(bool isPublishing) =>
        TestApplication.NewBuilder(isPublishing ? ["--publisher", "manifest"] : []);
}
