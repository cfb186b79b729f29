using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisLib;
using TestServers;

namespace Hosting.Tests.Topologies.Registration.Handles;

public sealed class DataImportTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Snapshot => Path.Combine(_directory.Path, "dump.rdb");

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_snapshot_of_a_bind_mount_is_imported_once_and_left_unchanged()
    {
        await SaveAsync("first");
        var original = await File.ReadAllBytesAsync(Snapshot);

        // The first run imports the data but exits before any node starts.
        var interrupted = TestApplication.NewBuilder();
        Add(interrupted, RedisMode.MasterReplica);
        await (await interrupted.PrepareAsync()).DisposeAsync();
        interrupted.Resources.OfType<RedisTopologyResource>().Single().CreatePlan().Directory.Dispose();
        foreach (var expected in (string[])["first", "second"])
        {
            await using var application = await TestApplication.BeginAsync(builder => Add(builder, RedisMode.MasterReplica));
            await application.WaitUntilHealthyAsync("cache");
            Assert.Equal(expected, (await application.RunAsync("cache-3", "GET", "key")).AsString());
            await application.RunAsync("cache-1", "SET", "key", "second");
        }

        Assert.Equal(original, await File.ReadAllBytesAsync(Snapshot));

        // Simulate an AppHost that reverted to a plain AddRedis resource and wrote more data.
        await SaveAsync("third");
        Assert.Contains("has changed", await FailureAsync(RedisMode.MasterReplica), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RedisMode.Raft, "WithMigrationFrom")]
    [InlineData(RedisMode.Cluster, "redis-cli --cluster import")]
    public async Task A_topology_that_cannot_load_the_files_stops_with_instructions(RedisMode mode, string instructions)
    {
        await SaveAsync("first");
        Assert.Contains(instructions, await FailureAsync(mode), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dump.rdb", "--appendonly no", "Remove 'appendonly no'")]
    [InlineData("dump.rdb", "--appenddirname own", "'appenddirname'")]
    [InlineData("appendonly.aof", "--appendonly yes", "the format of Redis 6")]
    public async Task Data_that_the_first_node_would_not_load_is_not_reported_as_imported(string file, string argument, string advice)
    {
        await File.WriteAllTextAsync(Path.Combine(_directory.Path, file), "REDIS0010");
        var builder = TestApplication.NewBuilder();
        Add(builder, RedisMode.Sentinel).WithArgs(argument);

        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(builder.PrepareAsync);
        Assert.Contains(advice, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_append_only_file_takes_precedence_over_an_older_snapshot()
    {
        await SaveAsync("old");
        await using (var server = await RedisProcess.StartAsync($"dir {_directory.Path}", "appendonly yes", "save \"\""))
        {
            await Tool.RunAsync("redis-cli", ["-p", $"{server.Endpoint.Port}", "set", "key", "new"]);
            await server.StopAsync();
        }

        await using var application =
            await TestApplication.BeginAsync(builder => Add(builder, RedisMode.Sentinel).WithArgs("--appendonly", "yes"));
        await application.WaitUntilHealthyAsync("cache");
        Assert.Equal("new", (await application.RunAsync("cache-2", "GET", "key")).AsString());
    }

    [Fact]
    public async Task A_snapshot_from_a_newer_server_is_rejected_before_it_is_copied()
    {
        await File.WriteAllTextAsync(Snapshot, "REDIS0079");
        Assert.Contains("RDB format 79", await FailureAsync(RedisMode.Sentinel), StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(_directory.Path));
    }

    [Theory]
    [InlineData("", LogLevel.Warning, "run SAVE")]
    [InlineData("missing", LogLevel.Information, "because it doesn't exist")]
    public async Task A_source_without_data_is_reported(string subdirectory, LogLevel level, string text)
    {
        var source = Path.Combine(_directory.Path, subdirectory);
        var log = await PrepareAsync(builder => TestTopologies.Upgrade(
            builder.AddRedis("cache").WithDataBindMount(source), RedisMode.Sentinel));

        var line = Assert.Single(log, line => line.Fields.ContainsKey("Source"));
        Assert.Equal(level, line.Level);
        Assert.Contains(text, line.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Storage_in_a_RunAs_callback_skips_the_import_as_the_error_advises(bool isMountedFirst)
    {
        await SaveAsync("first");
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => PrepareAsync(builder => AddRaft(builder, null)));
        Assert.Contains("repeat the WithDataBindMount", failure.Message, StringComparison.Ordinal);

        var own = Path.Combine(_directory.Path, "own");
        RedisTopologyResource? topology = null;
        var log = await PrepareAsync(builder => AddRaft(builder, raft => topology = raft.WithDataBindMount(own).Resource));

        Assert.Equal(own, topology!.CreatePlan().Directory.Path);
        Assert.Contains(log, line => line.Text.Contains("its own storage", StringComparison.Ordinal));

        void AddRaft(IDistributedApplicationBuilder builder, Action<IResourceBuilder<RedisRaftResource>>? configure) => _ = isMountedFirst
            ? builder.AddRedis("cache").WithDataBindMount(_directory.Path).RunAsRaft(configure)
            : builder.AddRedis("cache").RunAsRaft(configure).WithDataBindMount(_directory.Path);
    }

    [Fact]
    public async Task Storage_in_a_With_callback_does_not_skip_the_import()
    {
        await SaveAsync("first");

        await Assert.ThrowsAsync<DistributedApplicationException>(() => PrepareAsync(builder => builder.AddRedis("cache")
            .WithDataBindMount(_directory.Path).WithRaft(raft => raft.WithDataBindMount(_directory.Path))));
    }

    [ContainerTheory]
    [Trait("Needs", "Containers")]
    [InlineData(RedisRuntime.Container)]
    [InlineData(RedisRuntime.Process)]
    [Trait("Tier", "Nightly")]
    public async Task The_data_in_a_volume_is_imported(RedisRuntime runtime)
    {
        var volume = $"import-{Guid.NewGuid():N}";
        var image = $"{ContainerEngine.Image}:{ContainerEngine.Tag}";
        await ContainerEngine.RunAsync(
            "run", "--rm", "--volume", $"{volume}:/data", image, "sh", "-c",
            "redis-server --daemonize yes; until redis-cli set key kept; do :; done; redis-cli shutdown save");
        try
        {
            for (var run = 0; run < 2; run++)
            {
                await using var application = await TestApplication.BeginAsync(builder => builder.AddRedis("cache")
                    .WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithDataVolume(volume)
                    .WithReplication(
                        topology => topology.WithRuntime(runtime).Resource.Settings.DataDirectory = _directory.Path, replicas: 1));
                await application.WaitUntilHealthyAsync("cache");
                Assert.Equal("kept", (await application.RunAsync("cache-2", "GET", "key")).AsString());
            }
        }
        finally
        {
            await ContainerEngine.RunAsync("volume", "rm", "--force", volume, $"{volume}-cache-1", $"{volume}-cache-2");
        }
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>Prepares an application and returns its log.</summary>
    private static async Task<RecordedLine[]> PrepareAsync(Action<IDistributedApplicationBuilder> configure)
    {
        using var logs = new RecordedLogs();
        var builder = TestApplication.NewBuilder();
        builder.Services.AddSingleton<ILoggerProvider>(logs);
        configure(builder);
        await using var application = await builder.PrepareAsync();
        return [.. logs.Entries];
    }

    private IResourceBuilder<RedisResource> Add(IDistributedApplicationBuilder builder, RedisMode mode) =>
        TestTopologies.Upgrade(builder.AddRedis("cache").WithDataBindMount(_directory.Path), mode);

    private async Task<string> FailureAsync(RedisMode mode)
    {
        var builder = TestApplication.NewBuilder();
        Add(builder, mode);
        return (await Assert.ThrowsAsync<DistributedApplicationException>(builder.PrepareAsync)).Message;
    }

    private async Task SaveAsync(string value)
    {
        await using var server = await RedisProcess.StartAsync("repl-diskless-sync-delay 0");
        await Tool.RunAsync("redis-cli", ["-p", $"{server.Endpoint.Port}", "set", "key", value]);
        await Tool.RunAsync("redis-cli", ["-p", $"{server.Endpoint.Port}", "--rdb", Snapshot]);
    }
}
