using Aspire.Hosting.Testing;
using RedisTopologies;
using RedisTopologies.Testing;
using TestServers;
using Xunit.Abstractions;

namespace Testing.Tests;

/// <summary>Tests applications in which an app uses a topology. Examples in <c>Testing/README.md</c> are copied from this file.</summary>
public sealed class ShopTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Orders_are_taken_again_soon_after_the_death_of_the_master()
    {
        await using var shop = await TestApplication.StartAsync(app =>
            app.AddProject<Projects.Shop>("api").WithReference(app.AddRedis("cache").WithSentinel()), output.WriteLine);
        using var api = shop.CreateHttpClient("api");
        var outage = await Outage.MeasureAsync(shop.Topology("cache").KillPrimaryAsync, () => api.PostAsync("/orders", content: null));
        Assert.True(outage.LongestGap < TimeSpan.FromSeconds(20), $"{outage}");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_test_adds_a_topology_to_an_AppHost_that_has_a_plain_Redis_resource()
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.Shop_AppHost>();
        builder.CreateResourceBuilder<RedisResource>("cache").RunAsSentinel();

        await using var shop = await TestApplication.StartAsync(builder, output.WriteLine);
        using var api = shop.CreateHttpClient("api");
        var outage = await Outage.MeasureAsync(shop.Topology("cache").KillPrimaryAsync, () => api.PostAsync("/orders", content: null));
        Assert.True(outage.LongestGap < TimeSpan.FromSeconds(20), $"{outage}");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_test_removes_the_data_volume_and_gets_network_faults()
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.Shop_AppHost>(["--DataVolume=shop"]);

        var cache = builder.CreateResourceBuilder<RedisResource>("cache");
        cache.Resource.Annotations.Remove(cache.Resource.Annotations.OfType<ContainerMountAnnotation>().Single());
        cache.RunAsRaft();

        await using var shop = await TestApplication.StartAsync(builder, output.WriteLine);
        using var api = shop.CreateHttpClient("api");
        var report = await shop.Topology("cache").CheckWritesAsync(Fault.DropReply("RPUSH"),
            write: n => api.PostAsJsonAsync("/orders", new { id = n }),
            readBack: () => api.GetFromJsonAsync<int[]>("/orders/ids"));
        report.AssertNoneLostOrDuplicated();
        Assert.False(Directory.Exists(Path.Combine(builder.AppHostDirectory, ".aspire", "redis")));
    }

    [Fact]
    public async Task An_app_is_listening_after_startup_and_requests_are_not_retried()
    {
        // Disable Aspire's proxy, which would accept the connection and hold it until the app is listening.
        await using var shop = await TestApplication.StartAsync(app => app.AddProject<Projects.Shop>("api", launchProfileName: null)
            .WithHttpEndpoint(port: FreePorts.Next(), isProxied: false).WithReference(app.AddRedisServer("cache")), output.WriteLine);
        using var api = shop.CreateHttpClient("api");
        using var response = await api.PostAsync("/attempts", content: null);
        Assert.Contains("attempt 1", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_existing_AppHost_runs_in_a_test()
    {
        string[] arguments = [$"--ApiPort={FreePorts.Next()}"];

        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.AppHost>(arguments);
        await using var application = await TestApplication.StartAsync(builder, output.WriteLine);
        var raft = application.Topology("raft");

        using var api = application.CreateHttpClient("api");
        var outage = await Outage.MeasureAsync(
            raft.KillPrimaryAsync, () => api.PostAsync("/raft/cache", JsonContent.Create(new { key = "order", value = "one book" })));
        Assert.True(outage.Succeeded > 0, $"{outage}");
    }
}
