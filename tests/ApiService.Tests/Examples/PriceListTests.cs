extern alias PriceList;

using ApiService.Tests.Support;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using TestServers;

namespace ApiService.Tests.Examples;

/// <summary>Tests the sample app from <c>docs/reference/aspnet.md</c> against the Raft group that the API tests share.</summary>
[Collection(Support.Topologies.Collection)]
public sealed class PriceListTests(Support.Topologies topologies)
{
    [Fact]
    public async Task Two_instances_share_prices_responses_and_locks()
    {
        await using var application = new WebApplicationFactory<PriceList::Program>();
        using var first = Start(application, topologies.Api);
        using var second = Start(application, topologies.Api);

        Assert.Equal("14", await second.GetStringAsync("/price/7"));
        Assert.Equal("14", await second.GetStringAsync("/price/7"));
        (await first.PutAsync("/price/7?price=9", content: null)).EnsureSuccessStatusCode();
        Assert.Equal("9", await second.GetStringAsync("/price/7"));
        (await first.DeleteAsync("/prices")).EnsureSuccessStatusCode();
        Assert.Equal("14", await second.GetStringAsync("/price/7"));

        await Eventually.Is(async () => await first.GetStringAsync("/time") == await second.GetStringAsync("/time"));
        Assert.True(await OrderAsync(first) < await OrderAsync(second));
    }

    private static async Task<long> OrderAsync(HttpClient instance) =>
        await (await instance.PostAsync("/order", content: null)).Content.ReadFromJsonAsync<long>();

    private static HttpClient Start(WebApplicationFactory<PriceList::Program> application, RunningApi api) => application
        .WithWebHostBuilder(host => host
            .UseSetting("ConnectionStrings:cache", api.Services.GetRequiredService<IConfiguration>().GetConnectionString("raft"))
            .UseSetting("CACHE_MODE", "raft")
            .UseSetting("Redis:CommandTimeout", "00:00:10")
            .UseSetting("Logging:LogLevel:Default", "Warning"))
        .CreateClient();
}
