using Microsoft.Extensions.Logging.Abstractions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Runtime;
using TestServers;

namespace Hosting.Tests.Runtime;

public sealed class KeptFormatsTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData("REDIS0013", "redis", "8.4", "format 13, which Redis 8.4 can't load. Use Redis 8.6 or newer")]
    [InlineData("REDIS0013", "redis", "7-alpine", "format 13, which Redis 7 can't load")]
    [InlineData("REDIS0012", "valkey/valkey", "9.1", "format 12, which Valkey 9.1 can't load. Use Redis 7.4 or newer")]
    [InlineData("VALKEY080", "registry.example/redis", "9.0.1", "format 80, which Redis 9.0 can't load. Use Valkey 9.0 or newer")]
    [InlineData("REDIS0016", "redis", "8.10", "Run a Redis newer than 8.10")]
    public void Data_that_the_image_does_not_open_is_refused_by_name(string head, string image, string tag, string problem)
    {
        Keep(head);

        Assert.Contains(problem, RefusalOf(Containers(image, tag)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("REDIS0013", "redis", "8.6")]
    [InlineData("REDIS0013", "redis", "8.10")]
    [InlineData("REDIS0013", "redis", "8")]
    [InlineData("REDIS0013", "redis", "latest")]
    [InlineData("REDIS0013", "our-cache", "7.0")]
    [InlineData("REDIS0016", "redis", "9.0")]
    [InlineData("REDIS0011", "valkey/valkey", "8.1")]
    [InlineData("RED", "redis", "7.0")]
    public void Data_that_the_image_may_open_is_left_to_it(string head, string image, string tag)
    {
        Keep(head);

        Assert.NotEmpty(Containers(image, tag).Resource.Nodes);
    }

    [Fact]
    public void The_server_of_the_machine_is_checked_too_and_RaftNode_judges_for_itself()
    {
        Keep("VALKEY080");

        Assert.Contains("format 80", RefusalOf(Containers("redis", "8.6").WithRuntime(RedisRuntime.Process)), StringComparison.Ordinal);
        Assert.NotEmpty(TestApplication.NewBuilder().AddRaftNodeServer("cache").WithDataDirectory(_folder.Path).Resource.Nodes);
    }

    [Fact]
    public void Valkey_may_be_set_to_try_any_format()
    {
        Keep("REDIS0013");

        Assert.NotEmpty(Containers("valkey/valkey", "9.0").WithRedisConfiguration("rdb-version-check", "relaxed").Resource.Nodes);
    }

    [Fact]
    public void Data_that_is_out_of_sight_has_the_format_of_the_last_image_that_ran()
    {
        var first = Containers("redis", "8.6").Resource;
        var memory = new MasterMemory(first, first.CreatePlan(), NullLogger.Instance, TimeProvider.System);
        memory.Keep();
        Assert.NotEmpty(Containers("redis", "7.4").Resource.Nodes);

        memory.Learn(new TopologyDescription(first.Mode, TopologyHealth.Healthy, [], [], [], []), new Dictionary<RedisEndpoint, string>());
        memory.Keep();

        Assert.Contains("format 13", RefusalOf(Containers("redis", "7.4")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Redis server v=7.0.15 sha=00000000:0", "Redis 7.0")]
    [InlineData("Valkey server v=9.0.1 sha=00000000:0", "Valkey 9.0")]
    [InlineData("Server v=7.2.5 sha=00000000:0", "Valkey 7.2")]
    [InlineData("Redis server v=255.255.255 sha=00000000:0", null)]
    public void A_program_names_its_release(string answer, string? release) =>
        Assert.Equal(release, ServerRelease.OfProgram(answer)?.ToString());

    public void Dispose() => _folder.Dispose();

    private static string RefusalOf(IResourceBuilder<RedisServerResource> topology) =>
        Assert.Throws<DistributedApplicationException>(() => topology.Resource.CreatePlan()).Message;

    private IResourceBuilder<RedisServerResource> Containers(string image, string tag) => TestApplication.NewBuilder()
        .AddRedisServer("cache").WithDataDirectory(_folder.Path).WithRuntime(RedisRuntime.Container).WithImage(image, tag);

    private void Keep(string head)
    {
        var log = Directory.CreateDirectory(Path.Combine(_folder.Path, "cache-1", "appendonlydir"));
        File.WriteAllText(Path.Combine(log.FullName, "appendonly.aof.1.base.rdb"), head);
    }
}
