using System.Net;
using System.Net.Sockets;
using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning.Files;
using TestServers;

namespace Hosting.Tests.Control;

/// <summary>Tests topology startup and shutdown, including cleanup, restoring persistent data and startup error messages.</summary>
[Trait("Duration", "Long")]
public sealed class TopologyLifetimeTests : IDisposable
{
    private const string Key = "{bbb}key";

    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    [Fact]
    public async Task A_temporary_topology_leaves_no_files_or_processes_behind()
    {
        string directory;
        await using (var application = await TestApplication.StartAsync(builder => builder.AddRedisReplication("cache")))
        {
            directory = application.Resource<RedisTopologyResource>("cache").TemporaryPath;
            Assert.True(Directory.Exists(directory));
            Assert.NotEmpty(ProcessesIn(directory));

            // These files have the password.
            foreach (var file in (string[])[TopologyDirectory.ConfigurationFile, ".agent/settings.json"])
            {
                Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode($"{directory}/cache-1/{file}") == PrivateFiles.FileMode);
            }
        }

        await Eventually.Is(() => !Directory.Exists(directory));
        await Eventually.Is(() => ProcessesIn(directory).Count == 0);
    }

    [Fact]
    public async Task A_persistent_topology_restores_its_data_and_roles()
    {
        await using (var first = await StartPersistentAsync(builder => builder.AddRedisReplication("cache")))
        {
            await first.ExecuteAsync("cache-2", "fail-over-to-this");
            await first.RunAsync("cache-2", "SET", "key", "value");
        }

        await using var second = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        await second.WaitForRoleAsync("cache-2", "master");
        Assert.Equal("value", (await second.RunAsync("cache-2", "GET", "key")).AsString());
        Assert.Equal("value", (await second.RunAsync("cache-1", "GET", "key")).AsString());
    }

    [Fact]
    public async Task A_persistent_cluster_restores_its_ports_and_data()
    {
        int port;
        await using (var first = await StartPersistentAsync(builder => builder.AddRedisCluster("cache")))
        {
            port = first.Resource<IRedisNodeResource>("cache-1").GetEndpoint("tcp").Port;
            await using var writer = await ConnectAsync(first);
            await writer.WriteAsync("key", "value"u8.ToArray());
        }

        await using var second = await StartPersistentAsync(builder => builder.AddRedisCluster("cache"));
        Assert.Equal(port, second.Resource<IRedisNodeResource>("cache-1").GetEndpoint("tcp").Port);

        // Connect through a cluster client. Nodes shut down one at a time, so a replica may have been promoted during the shutdown.
        await using var reader = await ConnectAsync(second);
        Assert.Equal("value", (await reader.ReadAsync("key")).Text);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_persistent_cluster_starts_after_a_port_conflict_interrupted_its_first_start()
    {
        var firstPort = FindFreePorts(12);
        using (var other = new TcpListener(IPAddress.Any, firstPort + 1))
        {
            other.Start();
            await using var first = await TestApplication.BeginAsync(builder =>
                MakePersistent(builder, builder.AddRedisCluster("cache")).WithPorts(firstPort));
            Assert.Contains("cache-2 failed to start", await WaitUntilFailedAsync(first), StringComparison.Ordinal);
            await Eventually.Is(() => File.Exists(Path.Combine(_path, "cache-1", "nodes.conf")));
        }

        await using var second = await StartPersistentAsync(builder => builder.AddRedisCluster("cache").WithPorts(firstPort));
        await second.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Persistent_sentinels_monitor_the_master_from_the_previous_run()
    {
        await using (var first = await StartPersistentAsync(builder => builder.AddRedisSentinel("cache")))
        {
            await first.ExecuteAsync("cache", "fail-over");
            await first.WaitForRoleAsync("cache-1", "replica");
        }

        await using var second = await StartPersistentAsync(builder => builder.AddRedisSentinel("cache"));
        await second.WaitForRoleAsync("cache-1", "replica");
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [NightlyData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    public async Task No_key_is_lost_when_everything_is_killed_and_the_masters_directory_is_gone(RedisMode mode)
    {
        await using (var first = await StartPersistentAsync(builder => TestTopologies.Add(builder, mode)))
        {
            await first.RunAsync("cache-1", "SET", Key, "value");
            await WaitUntilPersistedAsync(first);
            await Task.WhenAll(
                first.Resource<RedisTopologyResource>("cache").Nodes.Select(node => first.ExecuteAsync(node.Name, CommandNames.Kill)));
        }

        Directory.Delete(Path.Combine(_path, "cache-1"), recursive: true);
        await using var second = await StartPersistentAsync(builder => TestTopologies.Add(builder, mode));
        await using var client = await ConnectAsync(second);
        Assert.Equal("value", (await client.ExecuteAsync(RedisCommand.Create("GET", Key), second.Deadline)).AsString());
    }

    [Fact]
    public async Task A_cluster_node_that_has_no_replica_reclaims_its_slots_after_losing_its_directory()
    {
        static IResourceBuilder<RedisClusterResource> Add(IDistributedApplicationBuilder builder) =>
            builder.AddRedisCluster("cache", replicasPerMaster: 0);
        await (await StartPersistentAsync(Add)).DisposeAsync();
        Directory.Delete(Path.Combine(_path, "cache-1"), recursive: true);

        await using var second = await StartPersistentAsync(Add);

        Assert.Equal("OK", (await second.RunAsync("cache-1", "SET", Key, "value")).AsString());
    }

    [Fact]
    public async Task No_key_is_lost_when_the_state_file_is_deleted()
    {
        await using (var first = await StartPersistentAsync(builder => builder.AddRedisReplication("cache", replicas: 1)))
        {
            await first.RunAsync("cache-1", "SET", Key, "value");
            await WaitUntilPersistedAsync(first);
        }

        File.Delete(Path.Combine(_path, "topology.json"));
        await using var second = await StartPersistentAsync(builder => builder.AddRedisReplication("cache", replicas: 1));
        foreach (var node in (string[])["cache-1", "cache-2"])
        {
            Assert.Equal("value", (await second.RunAsync(node, "GET", Key)).AsString());
        }
    }

    [Fact]
    public async Task A_stale_node_replicates_the_last_master_even_if_it_has_more_keys()
    {
        await CreateStaleMasterAsync();

        await using var second = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        await second.WaitForRoleAsync("cache-2", "master");
        foreach (var node in (string[])["cache-1", "cache-2", "cache-3"])
        {
            Assert.Equal("value", (await second.RunAsync(node, "GET", Key)).AsString());
            Assert.Equal(1, (await second.RunAsync(node, "DBSIZE")).AsInt64());
        }
    }

    [Fact]
    public async Task A_stale_node_takes_over_when_the_other_nodes_lose_their_data()
    {
        await CreateStaleMasterAsync();
        Directory.Delete(Path.Combine(_path, "cache-2"), recursive: true);
        Directory.Delete(Path.Combine(_path, "cache-3"), recursive: true);

        await using var second = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        Assert.Equal("old", (await second.RunAsync("cache-2", "GET", "c")).AsString());
    }

    [Fact]
    public async Task A_second_application_on_the_same_data_directory_fails_without_starting_servers()
    {
        await using var first = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        await using var second = await TestApplication.BeginAsync(builder => MakePersistent(builder, builder.AddRedisReplication("cache")));
        Assert.Contains(
            $"Another AppHost or topology is using {_path}", await WaitUntilFailedAsync(second), StringComparison.Ordinal);
        Assert.Equal(6, ProcessesIn(_path).Count);
    }

    [Fact]
    public async Task Monitoring_continues_when_the_state_file_cannot_be_written()
    {
        await using var application = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        var state = Path.Combine(_path, "topology.json");
        File.Delete(state);
        Directory.CreateDirectory(Path.Combine(state, "in-the-way"));

        // Removing a replica changes the state.
        await application.ExecuteAsync("cache", "remove-replica");
        await application.ExecuteAsync("cache-2", "fail-over-to-this");
        await application.WaitForRoleAsync("cache-2", "master");
        await application.ExecuteAsync("cache-1", CommandNames.Kill);
        await application.WaitForRoleAsync("cache-1", NodeStatus.UnresponsiveRole);

        Directory.Delete(state, recursive: true);
        await Eventually.Is(() => File.Exists(state));
    }

    [Fact]
    public async Task A_missing_server_executable_is_reported_immediately()
    {
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisReplication("cache")
            .WithExecutable("no-such-redis-server").WithRuntime(RedisRuntime.Process));
        var reason = await WaitUntilFailedAsync(application);
        Assert.Contains("no-such-redis-server is not installed: install", reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_exits_immediately_fails_the_topology_with_its_exit_code()
    {
        Directory.CreateDirectory(_path);
        var server = Path.Combine(_path, "broken-server");
        await File.WriteAllTextAsync(server, "#!/bin/sh\n[ \"$1\" = --version ] && { echo 'Redis server v=7.0.15'; exit 0; }\nexit 3\n");
        MakeExecutable(server);
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisReplication("cache")
            .WithExecutable(server).WithRuntime(RedisRuntime.Process));
        Assert.Contains("with exit code 3", await WaitUntilFailedAsync(application), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topology_fails_to_start_if_a_fixed_port_is_in_use()
    {
        using var other = new TcpListener(IPAddress.Any, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisReplication("cache", replicas: 0)
            .WithPorts(port).WithRuntime(RedisRuntime.Process));
        Assert.Contains("cache-1 failed to start", await WaitUntilFailedAsync(application), StringComparison.Ordinal);
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    private Task<TestApplication> StartPersistentAsync<T>(Func<IDistributedApplicationBuilder, IResourceBuilder<T>> add)
        where T : RedisTopologyResource => TestApplication.StartAsync(builder =>
            MakePersistent(builder, add(builder)));

    private IResourceBuilder<T> MakePersistent<T>(IDistributedApplicationBuilder builder, IResourceBuilder<T> topology)
        where T : RedisTopologyResource => topology.WithRuntime(RedisRuntime.Process).WithDataDirectory(_path)
            .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true));

    /// <summary>
    /// Creates persistent data in which the original master is stale. That node is killed while it has three keys, and the remaining nodes
    /// then replace those keys with one new key.
    /// </summary>
    private async Task CreateStaleMasterAsync()
    {
        await using var first = await StartPersistentAsync(builder => builder.AddRedisReplication("cache"));
        await first.RunAsync("cache-1", "MSET", "a", "old", "b", "old", "c", "old");

        // Wait for both replicas, because a replica that is behind another replica can't be promoted.
        Assert.Equal(2, (await first.RunAsync("cache-1", "WAIT", 2, 0)).AsInt64());
        await WaitUntilPersistedAsync(first);
        await first.ExecuteAsync("cache-1", CommandNames.Kill);
        await first.ExecuteAsync("cache-2", "fail-over-to-this");
        await first.RunAsync("cache-2", "DEL", "a", "b", "c");
        await first.RunAsync("cache-2", "SET", Key, "value");
        Assert.Equal(1, (await first.RunAsync("cache-2", "WAIT", 1, 0)).AsInt64());
    }

    /// <summary>
    /// Waits until no node has a pending full resynchronization or AOF rewrite. After its initial synchronization, a replica has no data in
    /// its append-only file until the rewrite completes.
    /// </summary>
    private static async Task WaitUntilPersistedAsync(TestApplication application)
    {
        foreach (var node in application.Resource<RedisTopologyResource>("cache").DataNodes)
        {
            await WaitUntilPersistedAsync(application, node.Name);
        }

        Assert.True((await application.RunAsync("cache-1", "WAIT", 1, 0)).AsInt64() >= 1);
    }

    private static Task WaitUntilPersistedAsync(TestApplication application, string node) => Eventually.Is(async () =>
    {
        var info = (await application.RunAsync(node, "INFO")).AsString();
        return info.Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal)
            && info.Contains("aof_rewrite_scheduled:0", StringComparison.Ordinal)
            && (info.Contains("role:master", StringComparison.Ordinal)
                || info.Contains("master_sync_in_progress:0", StringComparison.Ordinal));
    });

    /// <summary>Connects to the topology with its current connection string, as an app would.</summary>
    private static async Task<IRedisConnection> ConnectAsync(TestApplication application)
    {
        var topology = application.Resource<RedisTopologyResource>("cache");
        var connectionString = (await topology.ConnectionStringExpression.GetValueAsync(application.Deadline))!;
        return RedisConnection.Create(RedisConnectionString.Parse(topology.Mode, connectionString));
    }

    private static Task<string> WaitUntilFailedAsync(TestApplication application) => application.Notifications
        .WaitForResourceAsync("cache", update => update.Snapshot.State?.Text == KnownResourceStates.FailedToStart, application.Deadline)
        .ContinueWith(
            update => (string)update.Result.Snapshot.Properties.Single(property => property.Name == NodeStatus.TopologyProperty).Value!,
            application.Deadline,
            TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default);

    /// <summary>Finds a range of consecutive free ports and returns the first port.</summary>
    private static int FindFreePorts(int length)
    {
        var first = 7400;
        while (Enumerable.Range(first, length).Any(port => !RedisTopologies.Hosting.Planning.LocalMachine.FreePorts.IsFree(port)))
        {
            first += length;
        }

        return first;
    }

    private static void MakeExecutable(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(path, PrivateFiles.DirectoryMode);
        }
    }

    /// <summary>
    /// Returns the working directories of the processes that are running under a directory. A server's working directory is its data
    /// directory.
    /// </summary>
    private static IReadOnlyList<string> ProcessesIn(string directory) =>
    [
        .. Directory.EnumerateDirectories("/proc").Select(process => GetWorkingDirectory(process)).OfType<string>()
            .Where(path => path.StartsWith(directory, StringComparison.Ordinal)),
    ];

    private static string? GetWorkingDirectory(string process)
    {
        try
        {
            return new FileInfo(Path.Combine(process, "cwd")).LinkTarget;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
