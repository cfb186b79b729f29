using RedisTopologies;
using RedisTopologies.Testing;
using Xunit.Abstractions;

namespace Testing.Tests;

/// <summary>Runs the write checker against an app that calls <c>AddRedisResilience</c>.</summary>
public sealed class ResilienceTests(ITestOutputHelper output)
{
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task Recovering_a_connection_never_repeats_a_write()
    {
        await using var shop = await TestApplication.StartAsync(builder =>
        {
            var cache = builder.AddRedisServer("cache").WithFaultInjection();
            builder.AddProject<Projects.Orders>("api").WithArgs("resilient").WithHttpEndpoint().WithReference(cache).WaitFor(cache);
        });
        using var api = shop.CreateHttpClient("api");
        var silence = TimeSpan.FromSeconds(8);

        foreach (var fault in (Fault[])
            [Fault.DropReply("RPUSH", 3), Fault.ResetConnections(), Fault.CutOffClients(silence), Fault.PausePrimary(silence)])
        {
            var report = await shop.Topology("cache").CheckWritesAsync(
                fault, write: id => api.PostAsync($"/ids/{id}", content: null), readBack: () => api.GetFromJsonAsync<int[]>("/ids"));
            output.WriteLine($"{report}");
            report.AssertNoneLostOrDuplicated();
        }
    }
}
