using Aspire.Hosting.Testing;
using RedisLib;
using RedisTopologies;
using RedisTopologies.Testing;
using Xunit.Abstractions;

namespace Testing.Tests.Samples;

/// <summary>Isolates the master and promotes its replica, which discards every order that the master accepts during the fault.</summary>
[Collection(nameof(SampleTopologies))]
[Trait("Duration", "Long")]
public sealed class UnreplicatedOrderTests(SampleTopologies topologies, ITestOutputHelper output)
{
    [Theory]
    [MemberData(nameof(SampleTopologies.Runs), MemberType = typeof(SampleTopologies))]
    public async Task An_order_that_is_confirmed_before_it_is_replicated_is_lost(int run)
    {
        await using var redis = RedisConnection.Create(topologies.Cache.Options);

        var report = await CheckAsync(new OrderService(redis, $"orders:buggy-{run}"));

        Assert.Throws<FaultCheckException>(report.AssertNoneLostOrDuplicated);
        Assert.NotEmpty(report.Lost);
    }

    [Theory]
    [MemberData(nameof(SampleTopologies.Runs), MemberType = typeof(SampleTopologies))]
    public async Task Waiting_for_the_replica_keeps_every_confirmed_order(int run)
    {
        var cache = topologies.Cache;
        await using var redis = RedisConnection.Create(cache.Options with { WaitForReplicas = 1 });

        var report = await CheckAsync(new OrderService(redis, $"orders:fixed-{run}"));

        report.AssertNoneLostOrDuplicated();
        Assert.NotEmpty(report.Unknown);
        Assert.True(report.Stored[^1] > report.Unknown[0], $"Orders didn't resume after the fault. {report}");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task The_same_bug_is_caught_through_the_HTTP_API_of_an_app()
    {
        var failure = await Assert.ThrowsAsync<FaultCheckException>(CheckShopAsync);

        output.WriteLine(failure.Message);
        Assert.StartsWith("Acknowledged but lost", failure.Message, StringComparison.Ordinal);
    }

    private static async Task CheckShopAsync()
    {
        var builder = await DistributedApplicationTestingBuilder.CreateAsync<Projects.Shop_AppHost>();
        builder.CreateResourceBuilder<RedisResource>("cache").RunAsReplication();
        await using var shop = await TestApplication.StartAsync(builder);
        using var api = shop.CreateHttpClient("api");

        var report = await shop.Topology("cache").CheckWritesAsync(Fault.PartitionPrimary(),
            write: n => api.PostAsJsonAsync("/orders", new { id = n }),
            readBack: () => api.GetFromJsonAsync<int[]>("/orders/ids"));
        report.AssertNoneLostOrDuplicated();
    }

    private async Task<WriteReport> CheckAsync(OrderService orders)
    {
        var report = await topologies.Cache.CheckWritesAsync(
            Fault.PartitionPrimary(TimeSpan.FromSeconds(3)), orders.PlaceAsync, orders.GetIdsAsync);
        output.WriteLine($"{report}");
        return report;
    }
}
