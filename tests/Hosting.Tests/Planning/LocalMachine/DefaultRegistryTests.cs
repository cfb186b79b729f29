using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class DefaultRegistryTests
{
    /// <summary>A tag that no container runtime has locally, so that the results don't depend on the machine.</summary>
    private const string Tag = "8.6-absent";

    private readonly IDistributedApplicationBuilder _builder = TestApplication.NewBuilder();

    [Fact]
    public async Task Local_nodes_get_the_registry_of_the_standard_images_only()
    {
        IResourceBuilder<RedisTopologyResource>[] topologies =
        [
            _builder.AddRedis("converted").WithImageTag(Tag).RunAsSentinel().AsTopology(),
            _builder.AddRedisCluster("cluster").WithImage("redis", Tag),
            _builder.AddRedisReplication("pair").WithValkeyImage(Tag),
            _builder.AddRedisServer("single").WithValkeyImage(Tag),
            _builder.AddRedis("mirrored").WithImageTag(Tag).WithImageRegistry("registry.example").WithReplication().AsTopology(),
            _builder.AddRedisServer("custom").WithImage("custom", Tag),
        ];
        Array.ForEach(topologies, topology => topology.WithRuntime(RedisRuntime.Container));
        await using var application = await _builder.PrepareAsync();

        Assert.Equal(
            [
                $"docker.io/library/redis:{Tag}", $"docker.io/library/redis:{Tag}", $"docker.io/valkey/valkey:{Tag}",
                $"docker.io/valkey/valkey:{Tag}", $"registry.example/library/redis:{Tag}", $"custom:{Tag}",
            ],
            topologies.Select(topology => topology.Resource.Nodes.Select(GetImage).Distinct(StringComparer.Ordinal).Single()));
    }

    [Fact]
    public async Task A_tool_gets_the_registry_unless_the_AppHost_chooses_another()
    {
        var tools = new List<IResource>();
        _builder.AddRedisRaft("cache")
            .WithRedisInsight(tool => tools.Add(tool.WithImageTag(Tag).Resource))
            .WithRedisCommander(tool => tools.Add(tool.WithImageTag(Tag).Resource))
            .WithRedisInsight(tool => tools.Add(tool.WithImageTag(Tag).WithImageRegistry("registry.example").Resource), "mirrored")
            .WithRedisInsight(tool => tools.Add(tool.WithImage("registry.example/insight", Tag).Resource), "custom");
        await using var application = await _builder.PrepareAsync();

        Assert.Equal(
            [
                $"docker.io/redis/redisinsight:{Tag}", $"docker.io/rediscommander/redis-commander:{Tag}",
                $"registry.example/redis/redisinsight:{Tag}", $"registry.example/insight:{Tag}",
            ],
            tools.Select(GetImage));
    }

    [Theory]
    [InlineData("redis", Tag, $"docker.io/library/redis:{Tag}")]
    [InlineData("redis@sha256", "abc", "docker.io/library/redis@sha256:abc")]
    [InlineData("registry.example/redis", Tag, $"registry.example/redis:{Tag}")]
    public void The_image_that_reads_a_volume_gets_the_registry(string name, string tag, string expected) =>
        Assert.Equal(expected, DefaultRegistry.Qualify(new ContainerImage(name, tag)).ToString());

    [Theory]
    [InlineData("docker.io/library")]
    [InlineData("docker.io/library", "redis:8.6", "docker.io/library/redis:8.6")]
    [InlineData(null, "redis:8.6")]
    public void The_short_name_is_kept_if_only_that_name_finds_a_local_image(string? expected, params string[] localImages) =>
        Assert.Equal(expected, DefaultRegistry.Find("redis", "redis:8.6", localImages.Contains));

    private static string? GetImage(IResource container) => container.TryGetContainerImageName(out var image) ? image : null;
}
