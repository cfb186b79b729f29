using Microsoft.Extensions.Logging.Abstractions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class RdbCompatibilityTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData("REDIS0013", "redis", "8.4", "format 13, which Redis 8.4 can't load. Use Redis 8.6 or newer")]
    [InlineData("REDIS0013", "redis", "7-alpine", "format 13, which Redis 7 can't load")]
    [InlineData("REDIS0012", "valkey/valkey", "9.1", "format 12, which Valkey 9.1 can't load. Use Redis 7.4 or newer")]
    [InlineData("VALKEY080", "registry.example/redis", "9.0.1", "format 80, which Redis 9.0 can't load. Use Valkey 9.0 or newer")]
    [InlineData("REDIS0016", "redis", "8.10", "Use a Redis newer than 8.10")]
    public void An_RDB_format_that_the_image_cannot_load_is_rejected_with_the_required_version(
        string header, string image, string tag, string error)
    {
        WriteRdbHeader(header);

        Assert.Contains(error, GetError(Containers(image, tag)), StringComparison.Ordinal);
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
    public void An_RDB_format_that_the_image_might_load_is_accepted(string header, string image, string tag)
    {
        WriteRdbHeader(header);

        Assert.NotEmpty(Containers(image, tag).Resource.Nodes);
    }

    [Fact]
    public void The_format_check_applies_to_a_local_Redis_server_but_not_to_RaftNode()
    {
        WriteRdbHeader("VALKEY080");

        Assert.Contains("format 80", GetError(Containers("redis", "8.6").WithRuntime(RedisRuntime.Process)), StringComparison.Ordinal);
        Assert.NotEmpty(TestApplication.NewBuilder().AddRaftNodeServer("cache").WithDataDirectory(_folder.Path).Resource.Nodes);
    }

    [Fact]
    public void The_format_check_is_skipped_when_the_Valkey_version_check_is_relaxed()
    {
        WriteRdbHeader("REDIS0013");

        Assert.NotEmpty(Containers("valkey/valkey", "9.0").WithRedisConfiguration("rdb-version-check", "relaxed").Resource.Nodes);
    }

    [Fact]
    public void Inaccessible_data_is_assumed_to_have_the_format_of_the_last_image_that_ran()
    {
        var first = Containers("redis", "8.6").Resource;
        var memory = new StateRecorder(first.CreatePlan(), NullLogger.Instance);
        memory.Save();
        Assert.NotEmpty(Containers("redis", "7.4").Resource.Nodes);

        memory.Record(
            new TopologyDescription(first.Mode, TopologyHealth.Healthy, [], [], [], []), new Dictionary<RedisEndpoint, string>());
        memory.Save();

        Assert.Contains("format 13", GetError(Containers("redis", "7.4")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Redis server v=7.0.15 sha=00000000:0", "Redis 7.0")]
    [InlineData("Valkey server v=9.0.1 sha=00000000:0", "Valkey 9.0")]
    [InlineData("Server v=7.2.5 sha=00000000:0", "Valkey 7.2")]
    [InlineData("Redis server v=255.255.255 sha=00000000:0", null)]
    public void The_server_release_is_parsed_from_the_version_output(string output, string? release) =>
        Assert.Equal(release, ServerRelease.FromVersionOutput(output)?.ToString());

    public void Dispose() => _folder.Dispose();

    private static string GetError(IResourceBuilder<RedisServerResource> topology) =>
        Assert.Throws<DistributedApplicationException>(() => topology.Resource.CreatePlan()).Message;

    private IResourceBuilder<RedisServerResource> Containers(string image, string tag) => TestApplication.NewBuilder()
        .AddRedisServer("cache").WithDataDirectory(_folder.Path).WithRuntime(RedisRuntime.Container).WithImage(image, tag);

    private void WriteRdbHeader(string header)
    {
        var log = Directory.CreateDirectory(Path.Combine(_folder.Path, "cache-1", "appendonlydir"));
        File.WriteAllText(Path.Combine(log.FullName, "appendonly.aof.1.base.rdb"), header);
    }
}
