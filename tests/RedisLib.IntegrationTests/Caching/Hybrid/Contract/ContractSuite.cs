using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

/// <summary>The base class for tests that run against both Microsoft's HybridCache and RedisLib's implementation.</summary>
/// <remarks>
/// HybridCache9.Tests also compiles this directory, against the oldest supported version of Microsoft's package. Tests that check
/// <see cref="IsRedisLib"/> cover the differences listed in docs/reference/aspnet.md.
/// </remarks>
public abstract class ContractSuite(Implementation implementation) : IAsyncLifetime
{
    protected const string Key = "key";

    internal Deployment Deployment { get; private set; } = null!;

    protected bool IsRedisLib => implementation == Implementation.RedisLib;

    protected HybridCache First => Deployment.First;

    protected HybridCache Second => Deployment.Second;

    public async Task InitializeAsync() => Deployment = await Deployment.CreateAsync(implementation);

    public async Task DisposeAsync() => await Deployment.DisposeAsync();

    /// <summary>Returns every flag combination whose numeric value is less than <paramref name="limit"/>.</summary>
    protected static IEnumerable<HybridCacheEntryFlags> CombinationsBelow(HybridCacheEntryFlags limit) =>
        Enumerable.Range(0, (int)limit).Select(flags => (HybridCacheEntryFlags)flags);
}
