using RedisTopologies;
using TestServers;

namespace Hosting.Tests.Drills;

/// <summary>Drills an app that pays queued jobs and has a link that refunds an order. It records both in a ledger.</summary>
[Trait("Duration", "Long")]
public sealed class DrillConfirmationTests : IDisposable
{
    private const int Jobs = 2000;

    private readonly TemporaryDirectory _directory = new();

    private string Ledger => Path.Combine(_directory.Path, "ledger");

    [Fact]
    public async Task A_drill_does_only_what_the_answer_file_allows()
    {
        await using var application = await StartAsync();
        await application.Cache.Nodes[0].AskAsync("SADD", "tags:7", "red");

        var unanswered = await application.ExecuteAsync("discover=true");
        var question = await File.ReadAllTextAsync(application.AnswerFile);
        application.SaveAnswer(""" "discardChanges": false """);
        var denied = await application.DrillAsync([DrillScenario.NoFault], drill => drill.AddRequest("api", "/prices"));
        var refused = await application.ExecuteAsync("requests=/prices", "yes=true");
        await File.WriteAllTextAsync(
            application.AnswerFile,
            question.Replace("refund\": null", "refund\": false").Replace("payments\": null", "payments\": false").Replace("null", "true"));
        var answered = await application.ExecuteAsync("discover=true", "scenarios=failover");

        Message.Names(
            $"{unanswered.Message} {unanswered.Data?.Value}",
            "needs your confirmation", "api GET /orders/{id}/refund", "payments (list", "tags:* (set, 1 item)", "billing", "pay.example");
        Assert.DoesNotContain("secret", question + unanswered.Data?.Value, StringComparison.Ordinal);
        Message.Names($"{denied}", "needs your confirmation", "payments (list");
        Message.Names(refused.Message, "discardChanges is false");
        Assert.True(answered.Success, answered.Data?.Value);
        Message.Names(answered.Data!.Value, "GET /prices", "no job runs twice: payments.", "are discarded");

        // Wait for jobs from the original queue. They would be duplicates if the drill had run them on the copy.
        var count = File.ReadAllLines(Ledger).Length;
        await Eventually.Is(() => File.ReadAllLines(Ledger).Length > count + 4, TimeSpan.FromMinutes(1));
        Assert.Distinct(File.ReadAllLines(Ledger));
        Assert.DoesNotContain("refund 1", File.ReadAllLines(Ledger));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_worker_is_not_blamed_for_the_queue_that_the_drill_emptied()
    {
        await using var application = await StartAsync();

        var report = await application.DrillAsync(
            [DrillScenario.EmptyRestart, DrillScenario.Failover],
            drill => (drill.IsConfirmed, drill.RecoveryTimeout) = (true, TimeSpan.FromSeconds(20)));

        report.AssertPassed();
        Message.Names($"{report}", "empty-restart deleted its queued jobs", "may depend on the jobs: INCR on paid");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_test_without_traffic_needs_a_confirmation_if_the_apps_are_idle()
    {
        await using var application = await DrilledApplication.StartAsync(
            cache => cache.ApplicationBuilder.AddProject<Projects.Catalog>("api").WithHttpEndpoint().WithReference(cache.AsProcess()));

        var report = await application.DrillAsync([DrillScenario.Failover]);

        Message.Names($"{report}", "needs your confirmation", "api GET /products/{id}");
    }

    public void Dispose() => _directory.Dispose();

    private async Task<DrilledApplication> StartAsync()
    {
        var application = await DrilledApplication.StartAsync(
            cache => cache.AsProcess().AddOrders("api", "payments").WithEnvironment("LEDGER", Ledger)
                .WithEnvironment("ConnectionStrings__billing", "Password=secret")
                .WithEnvironment("PAY", "https://pay.example/?key=secret"));
        await application.Cache.Nodes[0].AskAsync("EVAL", "for job = 1, ARGV[1] do redis.call('RPUSH', 'payments', job) end", 0, Jobs);
        return application;
    }
}
