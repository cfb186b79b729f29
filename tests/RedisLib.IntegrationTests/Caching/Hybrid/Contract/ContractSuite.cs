using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

/// <summary>
/// The base of the tests that run against both Microsoft's HybridCache and ours. HybridCache9.Tests and HybridCache11.Tests compile this
/// folder with their versions of Microsoft's packages. A test that reads <see cref="IsOurs"/> shows a difference listed in docs/reference/aspnet.md.
/// </summary>
public abstract class ContractSuite(Implementation implementation) : IAsyncLifetime
{
    protected const string Key = "key";

    internal Deployment Deployment { get; private set; } = null!;

    protected bool IsOurs => implementation == Implementation.RedisLib;

    protected HybridCache First => Deployment.First;

    protected HybridCache Second => Deployment.Second;

    public async Task InitializeAsync() => Deployment = await Deployment.CreateAsync(implementation);

    public async Task DisposeAsync() => await Deployment.DisposeAsync();

    /// <summary>Returns every combination of the flags below the given one.</summary>
    protected static IEnumerable<HybridCacheEntryFlags> CombinationsBelow(HybridCacheEntryFlags limit) =>
        Enumerable.Range(0, (int)limit).Select(flags => (HybridCacheEntryFlags)flags);
}
