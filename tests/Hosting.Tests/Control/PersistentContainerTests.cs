using System.Net;
using RedisLib;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

namespace Hosting.Tests.Control;

/// <summary>Tests that containers persist their data across application restarts.</summary>
[Trait("Needs", "Containers")]
public sealed class PersistentContainerTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");
    private string? _stateDirectory;

    [ContainerFact]
    public async Task Data_in_volumes_survives_a_restart_and_only_temporary_volumes_are_removed()
    {
        // The names of persistent volumes are derived from the application name and the node name.
        var before = await VolumesAsync();
        IReadOnlyList<string> volumes = [];
        try
        {
            await using (var first = await StartAsync(topology => topology.WithDataVolume()))
            {
                _stateDirectory = first.Resource<RedisTopologyResource>("kept").Settings.DataDirectory;
                await first.RunAsync("kept-1", "SET", "key", "value");
                volumes = [.. (await VolumesAsync()).Except(before)];
                Assert.Equal(2, volumes.Count);
            }

            await using (var second = await StartAsync(topology => topology.WithDataVolume()))
            {
                Assert.Equal("value", (await second.RunAsync("kept-1", "GET", "key")).AsString());
                Assert.Equal("value", (await second.RunAsync("kept-2", "GET", "key")).AsString());
            }

            Assert.Equal(volumes.Order(StringComparer.Ordinal), (await VolumesAsync()).Except(before).Order(StringComparer.Ordinal));
        }
        finally
        {
            if (volumes.Count > 0)
            {
                await ContainerEngine.RunAsync(["volume", "rm", .. volumes]);
            }
        }

        Assert.Empty((await VolumesAsync()).Except(before));
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_cluster_primary_whose_volume_was_emptied_or_deleted_does_not_empty_its_replica()
    {
        const string Key = "{bbb}key";
        var prefix = $"redis-topologies-test-{Guid.NewGuid():N}";
        IResourceBuilder<RedisClusterResource> AddCluster(IDistributedApplicationBuilder builder) =>
            builder.AddRedisCluster("kept").WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithDataVolume(prefix);
        Task<TestApplication> StartClusterAsync() => TestApplication.StartAsync(AddCluster, RedisRuntime.Container);
        async Task AssertKeyIsKeptAsync()
        {
            await using var application = await StartClusterAsync();
            await using var client = await application.ConnectAsync("kept");
            Assert.Equal("value", (await client.ExecuteAsync(RedisCommand.Create("GET", Key), application.Deadline)).AsString());
        }

        try
        {
            await using (var first = await StartClusterAsync())
            {
                _stateDirectory = first.Resource<RedisTopologyResource>("kept").Settings.DataDirectory;
                await first.RunAsync("kept-1", "SET", Key, "value");
            }

            await ContainerEngine.RunAsync("volume", "rm", $"{prefix}-kept-1");
            await ContainerEngine.RunAsync("volume", "create", $"{prefix}-kept-1");
            await AssertKeyIsKeptAsync();

            // The former replica, kept-4, is now the primary. Delete its volume too.
            await ContainerEngine.RunAsync("volume", "rm", $"{prefix}-kept-4");
            await AssertKeyIsKeptAsync();
        }
        finally
        {
            await ContainerEngine.RunAsync(
                ["volume", "rm", .. (await VolumesAsync()).Where(name => name.StartsWith(prefix, StringComparison.Ordinal))]);
        }
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task Data_in_a_directory_survives_a_restart_without_any_volume()
    {
        var before = await VolumesAsync();
        await using (var first = await StartAsync(topology => topology.WithDataDirectory(_path)))
        {
            await first.RunAsync("kept-1", "SET", "key", "value");
            Assert.Empty((await VolumesAsync()).Except(before));
        }

        await using var second = await StartAsync(topology => topology.WithDataDirectory(_path));
        Assert.Equal("value", (await second.RunAsync("kept-1", "GET", "key")).AsString());
        Assert.Equal("value", (await second.RunAsync("kept-2", "GET", "key")).AsString());
    }

    [HostAddressContainerTheory]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    [Trait("Tier", "Nightly")]
    public async Task Containers_that_announced_a_host_address_keep_their_data_on_loopback(RedisMode mode)
    {
        foreach (var address in (IPAddress[])[ContainerEngine.HostAddress!, IPAddress.Loopback])
        {
            await using var application = await TestApplication.StartAsync(
                builder => TestTopologies.Add(builder, mode).WithTestImage().WithDataDirectory(_path).WithAnnounceAddress($"{address}"),
                RedisRuntime.Container);
            await using var redis = await application.ConnectAsync("cache");
            foreach (var key in (string[])["a", "b", "c"])
            {
                var count = await redis.ExecuteAsync(RedisCommand.Create("INCR", key));
                Assert.Equal(address.Equals(IPAddress.Loopback) ? 2 : 1, count.AsInt64());
            }
        }
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task Persistent_containers_keep_replicating_without_the_AppHost_and_are_reused()
    {
        Task<TestApplication> StartPersistentAsync() =>
            StartAsync(topology => topology.WithDataDirectory(_path).WithLifetime(ContainerLifetime.Persistent));
        string[] containers = [];
        try
        {
            int port;
            await using (var first = await StartPersistentAsync())
            {
                containers =
                    [(await first.PropertyAsync("kept-1", "container.id"))!, (await first.PropertyAsync("kept-2", "container.id"))!];
                port = first.Resource<IRedisNodeResource>("kept-1").GetDirectEndpoint().Port;
            }

            // The replica must connect again to acknowledge the write.
            Assert.EndsWith("OK\n1", await ContainerEngine.RunAsync(
                "exec", "-e", $"REDISCLI_AUTH={TestApplication.Password}", containers[0], "sh", "-c",
                $"printf 'CLIENT KILL TYPE replica\\nSET key value\\nWAIT 1 20000\\n' | redis-cli -p {port}"), StringComparison.Ordinal);

            await using var second = await StartPersistentAsync();
            Assert.Equal(containers[1], await second.PropertyAsync("kept-2", "container.id"));
        }
        finally
        {
            await ContainerEngine.RunAsync(["rm", "--force", .. containers]);
        }
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task Temporary_volumes_are_removed_when_their_owner_process_exits()
    {
        var name = $"redis-topologies-test-{Guid.NewGuid():N}";
        await ContainerEngine.RunAsync("volume", "create", name);
        using (var remover = new ExitCleanup())
        {
            remover.RemoveVolumeAtExit(Machine.ContainerRuntime.Command, name);
        }

        await Eventually.Is(async () => !(await VolumesAsync()).Contains(name));
    }

    public void Dispose()
    {
        TemporaryRoot.Remove(_path);
        if (_stateDirectory is not null)
        {
            TemporaryRoot.Remove(_stateDirectory);
        }
    }

    private static Task<TestApplication> StartAsync(
        Func<IResourceBuilder<RedisReplicationResource>, IResourceBuilder<RedisReplicationResource>> persist) => TestApplication.StartAsync(
            builder => persist(builder.AddRedisReplication("kept", replicas: 1)
                .WithImage(ContainerEngine.Image, ContainerEngine.Tag)
                .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true))),
            RedisRuntime.Container);

    /// <summary>
    /// Lists the volumes that belong to these tests. Other volumes are ignored because they can be created or removed concurrently.
    /// </summary>
    private static async Task<IReadOnlyList<string>> VolumesAsync() =>
    [
        .. (await ContainerEngine.RunAsync("volume", "ls", "--quiet")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(name =>
                name.Contains("kept-", StringComparison.Ordinal) || name.StartsWith("redis-topologies-test-", StringComparison.Ordinal)),
    ];
}
