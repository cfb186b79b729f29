using System.Diagnostics;
using System.Globalization;
using RedisTopologies;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class PersistentServerTests : IDisposable
{
    private readonly TemporaryDirectory _state = new();

    /// <summary>The AppHost's hash, which is part of the names of persistent resources.</summary>
    private readonly string _hash = $"{Guid.NewGuid():N}";

    private string Original => $"cache-{_hash[..8]}";

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_persistent_process_is_drilled_without_being_restarted_or_changed()
    {
        HashSet<string> processes = [];
        try
        {
            foreach (var (run, hasFaults) in ((bool[])[false, true]).Index())
            {
                await using var application = await StartAsync(cache =>
                {
                    cache.AsProcess().WithLifetime(ContainerLifetime.Persistent)
                        .AsTopology().WithFaultInjection(hasFaults).WithDataDirectory(_state.Path);
                    cache.AddOrders("api", "consumer", "fixed");
                });
                processes.Add(GetServerId(application));
                await (hasFaults ? DrillAsync(application) : Task.CompletedTask);
                Assert.Equal(run + 1, (await application.Cache.Nodes[0].AskAsync("INCR", "runs")).AsInt64());
            }

            Assert.Single(processes);
            Assert.Empty(Directory.GetDirectories(_state.Path, "*drill*"));
        }
        finally
        {
            foreach (var id in processes)
            {
                using var process = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
                process.Kill();
            }
        }
    }

    [ContainerTheory]
    [Trait("Needs", "Containers")]
    [Trait("Tier", "Nightly")]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task An_existing_container_is_copied_once_and_keeps_its_data_and_port(bool hasVolume, bool isRunning)
    {
        var port = TestServers.FreePorts.Next();
        void Declare(IResourceBuilder<RedisResource> cache)
        {
            cache.ApplicationBuilder.Configuration[DashboardPortCheck.RandomPortsSetting] = "false";
            cache.WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithImageRegistry(null).WithHostPort(port)
                .WithLifetime(ContainerLifetime.Persistent);
            _ = hasVolume ? cache.WithDataVolume(_hash) : cache;
        }

        try
        {
            await (await StartAsync(Declare)).DisposeAsync();
            var id = await ListContainersAsync();
            await AskOriginalAsync("SET runs 10");
            if (!isRunning)
            {
                await AskOriginalAsync("SAVE");
                await ContainerEngine.RunAsync("kill", Original);
            }

            var saved = isRunning ? null : await ReadSnapshotAsync();
            HashSet<string> servers = [];
            foreach (var expected in (int[])[11, 12])
            {
                await using var application = await StartAsync(cache =>
                {
                    Declare(cache.WithFaultInjection());
                    var settings = cache.AsTopology().WithRuntime(RedisRuntime.Container).Resource.Settings;
                    (settings.DataDirectory, settings.UseDataVolumes, settings.VolumeName) = (_state.Path, true, _hash);
                    cache.AddOrders("api", "consumer", "fixed");
                });
                servers.Add(GetServerId(application));
                await (expected == 12 ? DrillAsync(application) : Task.CompletedTask);
                Assert.Equal(expected, (await application.Cache.Nodes[0].AskAsync("INCR", "runs")).AsInt64());

                // A periodic save changes the files that the server's data came from.
                await (isRunning ? AskOriginalAsync("SAVE") : Task.CompletedTask);
            }

            // Aspire itself would replace a stopped container, and may have removed its network.
            if (!isRunning)
            {
                Assert.Equal(id.Append(Assert.Single(servers)).Order(), (await ListContainersAsync()).Order());
                Assert.Equal(saved, await ReadSnapshotAsync());
                return;
            }

            await (await StartAsync(Declare)).DisposeAsync();
            Assert.Equal(id.Append(Assert.Single(servers)).Order(), (await ListContainersAsync()).Order());
            Assert.Equal(("10", "1"), (await AskOriginalAsync("GET runs"), await AskOriginalAsync("DBSIZE")));
        }
        finally
        {
            await ContainerEngine.RunAsync(["rm", "--force", .. await ListContainersAsync()]);
            await ContainerEngine.RunAsync("volume", "rm", "--force", _hash, $"{_hash}-cache-1");
        }
    }

    public void Dispose() => _state.Dispose();

    private static async Task DrillAsync(DrilledApplication application)
    {
        (await application.DrillAsync([DrillScenario.EmptyRestart], drill => drill.IsConfirmed = true)).AssertResults();
        Assert.DoesNotContain(application.Cache.Resource.CreatePlan().DrillServers, server => NodeLifetime.IsPersistent(server));
        await application.AssertRestoredAsync("api");
    }

    private static string GetServerId(DrilledApplication application)
    {
        Assert.True(application.Kit.Application.ResourceNotifications.TryGetCurrentState("cache-1", out var state));
        return ResourceIds.Get(state.Snapshot)!;
    }

    private Task<DrilledApplication> StartAsync(Action<IResourceBuilder<RedisResource>> configure) => DrilledApplication.StartAsync(cache =>
    {
        cache.ApplicationBuilder.Configuration["AppHost:Sha256"] = _hash;
        configure(cache);
    });

    private async Task<string[]> ListContainersAsync() =>
        (await ContainerEngine.RunAsync("ps", "--all", "--quiet", "--no-trunc", "--filter", $"name={_hash[..8]}"))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private async Task<byte[]> ReadSnapshotAsync()
    {
        using var copy = new TemporaryDirectory();
        await ContainerEngine.RunAsync("cp", $"{Original}:/data/dump.rdb", copy.Path);
        return await File.ReadAllBytesAsync(Path.Combine(copy.Path, "dump.rdb"));
    }

    private async Task<string> AskOriginalAsync(string command) => (await ContainerEngine.RunAsync(
        "exec", Original, "sh", "-c", $"REDISCLI_AUTH=$REDIS_PASSWORD redis-cli {command}")).Trim();
}
