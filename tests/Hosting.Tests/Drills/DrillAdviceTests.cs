using RedisTopologies;

namespace Hosting.Tests.Drills;

/// <summary>Drills <c>tests/apps/Checkout</c>, which keeps revocations, one-time codes, and idempotency keys beside its products.</summary>
public sealed class DrillAdviceTests
{
    private const string Product = "/products/0f8fad5b-d9cb-469f-a165-70867728950e";
    private const string Fix = """builder.AddRedisResilience(options => options.CacheKeyPrefixes.Add("shop:product:"));""";

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData("distributed", "IDistributedCache")]
    [InlineData("hybrid", "HybridCache")]
    [Trait("Tier", "Nightly")]
    public async Task Only_the_products_are_suggested_and_the_suggested_code_keeps_them_up(string argument, string library)
    {
        var report = await DrillAsync(
            [("shop", [argument]), ("fixed", [argument, "fixed"])],
            [Product, "/me", "POST /logout", "/pin", "/link", "POST /orders", "/confirm"]);

        var original = report.Advice.Fixes.Single(fix => fix.App == "shop");
        var program = Path.Join(Path.GetDirectoryName(new Projects.Checkout().ProjectPath), "Program.cs");
        Assert.True(original.Code == Fix, $"{report}");
        Assert.Contains(Fix, await File.ReadAllTextAsync(program));
        Message.Names(original.Text, "doesn't call it", "Confirm", "shop:a:*", "shop:b:*", "shop:c:*", "shop:d:*", "RunAsSentinel");
        Message.Names(report.Advice.Requests.Single(line => line.StartsWith($"shop, GET {Product}", StringComparison.Ordinal)), library);

        Assert.Null(report.Advice.Fixes.Single(fix => fix.App == "fixed").Code);
        var products = report.Results.Single(result => result.Resource == "fixed").Impact!.Requests[0];
        Assert.Equal(($"GET {Product}", 0), (products.Request, products.Failed));
        Assert.DoesNotContain("session", $"{report}", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_session_that_fails_behind_successful_responses_is_a_warning()
    {
        var report = await DrillAsync([("shop", ["session"])], ["/cart"], DrillScenario.FullMemory);

        Assert.Equal(0, report.Results.Single().Impact!.Requests.Single().Failed);
        Assert.True(report.Harms.Count == 1, $"{report}");
        Message.Names(report.Harms[0], "shop", "session commands failed");
    }

    private static async Task<DrillReport> DrillAsync(
        (string Name, string[] Arguments)[] apps, string[] requests, DrillScenario? scenario = null)
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            cache.AsProcess();
            foreach (var (name, arguments) in apps)
            {
                cache.ApplicationBuilder.AddProject<Projects.Checkout>(name).WithHttpEndpoint().WithArgs(arguments).WithReference(cache)
                    .WaitFor(cache);
            }
        });
        return await application.DrillAsync([scenario ?? DrillScenario.Outage], options =>
        {
            options.OutageDuration = TimeSpan.FromSeconds(8);
            var listed = apps.SelectMany(_ => requests, (app, request) => $"{app.Name}:{request}");
            new RedisTopologies.Hosting.Drills.DrillArguments(Requests: string.Join(',', listed)).ApplyTo(options);
        });
    }
}
