using RedisTopologies;

namespace Hosting.Tests.Drills;

public sealed class DrillDiscoveryTests
{
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_seeder_finishes_and_the_requests_of_a_front_end_are_found_and_saved()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            var api = cache.AsProcess().AddOrders("api").WithHttpHealthCheck("/quiet");
            cache.ApplicationBuilder.AddProject<Projects.Orders>("web").WithHttpEndpoint().WithHttpHealthCheck("/")
                .WithEnvironment("BACKEND", api.GetEndpoint("http"));
            cache.ApplicationBuilder.AddProject<Projects.Orders>("seeder").WithArgs("seeder").WithReference(cache).WaitFor(api);
        });

        var report = await application.DrillAsync([DrillScenario.FullMemory], drill => drill.IsConfirmed = true);

        report.AssertPassed();
        Assert.Equal([("api", false), ("web", true)], report.Results.Select(result => (result.Resource, result.Impact!.IsAffected)));
        Assert.Contains("web, writes to Redis through api: GET /prices (unique query)", report.Coverage);
        Assert.Contains("web, needs a login: GET /account", report.Coverage);
        Assert.Equal("24", (await application.Cache.Nodes[0].AskAsync("GET", "orders:rows")).AsString());

        var saved = Assert.Single(Directory.GetFiles(application.Reports.Path, "*.http"));
        var replay = await application.ExecuteAsync("scenarios=no-fault", $"requests={saved}", "yes=true");
        Message.Names(replay.Data?.Value ?? replay.Message, "web, writes to Redis through api: GET /prices (2)");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task An_app_behind_a_login_does_not_pass_on_its_subscription_alone()
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.AsProcess().AddOrders("api", "backplane"));

        var report = await application.DrillAsync([DrillScenario.Failover], drill => drill.IsConfirmed = true);

        Assert.Equal(DrillOutcome.Inconclusive, report.Outcome);
        Message.Names($"{report}", "only hold subscriptions", "needs a login: GET /", "DrillOptions.Discover");
    }

    [Theory]
    [Trait("Duration", "Long")]
    [NightlyData("cold", "discover=true", "reached Redis only once: GET /products/1")]
    [NightlyData("cold", "requests=/products/1", "reached Redis only once: GET /products/1")]
    [NightlyData("cold", "requests=/", "doesn't reach Redis: GET /")]
    [InlineData("fails-once", "discover=true", "reached Redis only once: GET /products/1")]
    public async Task A_request_is_attributed_although_it_fails_once_and_fills_a_memory_tier(string app, string argument, string coverage)
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.ApplicationBuilder
            .AddProject<Projects.Catalog>("api").WithArgs(app).WithHttpEndpoint().WithReference(cache.AsProcess()).WaitFor(cache));
        application.SaveAnswer(""" "requests": { "api GET /products/{id}": true }, "cacheMisses": false, "discardChanges": true """);

        var result = await application.ExecuteAsync(argument, "scenarios=no-fault");

        Message.Names($"{result.Message} {result.Data?.Value}", coverage);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task The_confirmation_or_the_advice_gets_past_HybridCache_and_keeps_the_original_keys()
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.ApplicationBuilder
            .AddProject<Projects.Catalog>("api").WithHttpEndpoint().WithReference(cache.AsProcess()).WaitFor(cache));
        await application.Cache.Nodes[0].AskAsync("HSET", "product:1", "owner", "user");

        var confirmed = await application.ExecuteAsync("discover=true", "scenarios=full-memory", "yes=true");
        application.SaveAnswer(""" "requests": { "api GET /products/{id}": true }, "cacheMisses": false, "discardChanges": true """);
        var hidden = await application.ExecuteAsync("discover=true");
        var exposed = await application.ExecuteAsync(
            "discover=true", "no-local-cache=true", "delete-keys=product:*", "scenarios=full-memory");

        Message.Names($"{hidden.Message} {hidden.Data?.Value}", "inconclusive", "--no-local-cache --delete-keys \"product:*\"");
        Assert.All([confirmed, exposed], result =>
        {
            Assert.True(result.Success, result.Data?.Value);
            Message.Names(result.Data!.Value, "writes to Redis: GET /products/1", "is disabled", "are deleted from the copy");
        });
        Assert.Equal("user", (await application.Cache.Nodes[0].AskAsync("HGET", "product:1", "owner")).AsString());
    }
}
