using RedisTopologies.Hosting.Network.Faults.Callers;

namespace Hosting.Tests.Network.Faults;

public sealed class SharedListingTests
{
    [Fact]
    public async Task Calls_during_a_listing_share_the_next_one()
    {
        using var started = new SemaphoreSlim(0);
        using var finish = new ManualResetEventSlim();
        var listing = new SharedListing<string[]>(processes =>
        {
            started.Release();
            finish.Wait();
            return processes;
        });
        var first = listing.GetAsync(["first"]);
        await started.WaitAsync();

        var later = Enumerable.Range(0, 2000).Select(call => listing.GetAsync([$"{call % 2}"])).ToArray();
        finish.Set();

        Assert.Equal(["first"], await first);
        Assert.Equal(["0", "1"], Assert.Single((await Task.WhenAll(later)).Distinct()).Order());
    }
}
