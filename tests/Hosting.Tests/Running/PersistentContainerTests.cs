using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Runtime;
using TestServers;

namespace Hosting.Tests.Running;

/// <summary>Tests that containers persist their data across application restarts.</summary>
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

    [ContainerFact]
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
