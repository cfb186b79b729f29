using RedisTopologies;
using RedisTopologies.Hosting.Drills.Timeline;

namespace Hosting.Tests.Drills.Requests;

[Trait("Duration", "Long")]
[Trait("Tier", "Nightly")]
public sealed class JourneyDrillTests
{
    [Fact]
    public async Task Being_signed_out_is_impact_and_not_a_finding()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            AddAccounts(cache.AsProcess(), "cookie");
            AddAccounts(cache, "bearer");
        });

        var report = await application.DrillAsync(
            [DrillScenario.EmptyRestart, DrillScenario.FullMemory],
            options => options.AddHttpFile("cookie", "cookie.http").AddHttpFile("bearer", "bearer.http"));

        report.AssertResults();
        Assert.All(report.Results, result => Assert.True(result.Impact!.IsAffected && Has(result, RequestResult.SignedOut), $"{report}"));
        Assert.DoesNotContain(report.Results, result => Has(result, RequestResult.Stale));
        Assert.DoesNotContain("secret-", await File.ReadAllTextAsync(report.Path!), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stale_cache_is_impact_and_a_sign_in_that_never_works_again_is_a_finding()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            cache.AsProcess().AsTopology().WithRedisConfiguration("maxmemory-policy", "noeviction");
            AddAccounts(cache, "stale", "loses-invalidations");
            AddAccounts(cache, "locked", "loses-users");
        });

        var report = await application.DrillAsync(
            [DrillScenario.EmptyRestart, DrillScenario.FullMemory],
            options => options.AddHttpFile("stale", "bearer.http").AddHttpFile("locked", "cookie.http")
                .RecoveryTimeout = TimeSpan.FromSeconds(15));

        report.AssertResults("locked empty-restart Failed cannot-sign-in");
        Message.Names($"{report}", RequestResult.CannotSignIn);
        var stale = Assert.Single(report.Results, result => result.Scenario == "full-memory" && Has(result, RequestResult.Stale));
        Assert.Equal(("stale", true), (stale.Resource, stale.Impact!.IsAffected));
    }

    private static bool Has(DrillResult result, string status) =>
        result.Impact!.Requests.SelectMany(request => request.Points).Any(point => point.Status == status);

    private static void AddAccounts(IResourceBuilder<RedisResource> cache, string name, params string[] bugs) =>
        cache.ApplicationBuilder.AddProject<Projects.Accounts>(name).WithHttpEndpoint().WithArgs(bugs).WithEnvironment("PREFIX", $"{name}:")
            .WithReference(cache).WaitFor(cache);
}
