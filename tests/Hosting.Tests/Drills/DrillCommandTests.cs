using System.Text;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Drills;
using TestServers;

namespace Hosting.Tests.Drills;

public sealed class DrillCommandTests
{
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Bad_input_is_rejected_and_a_canceled_drill_restores_the_app()
    {
        await using var application = await DrilledApplication.StartAsync(cache =>
        {
            cache.AsProcess().AddOrders("api").WaitFor(cache.AddOrders("backend", "subscriber"));
            cache.AddOrders("idle").WithExplicitStart();
            cache.ApplicationBuilder.AddRedisRaft("group", nodes: 1).WithMigrationFrom(cache);
        });
        application.SaveAnswer(""" "discardChanges": true """);
        var file = Path.Combine(application.Reports.Path, "Api.http");
        await File.WriteAllTextAsync(file, "@host = http://localhost:1\r\n\r\nGET {{host}}/orders\r\n", Encoding.Unicode);
        (string Argument, string Term)[] mistakes =
        [
            ("scenarios=outtage", "self-hosted"), ("scenarios=node-replacement", "cluster"), ("requests=api:orders", "POST /orders"),
            ("requests=web:/orders", "api"), ("requests=Missing.http", "doesn't exist"), ("accept=web", "no such resource"),
            ("accept=api:outtage", "self-hosted"), ("max-errors=1%", "has none"), ("max-latency=soon", "500ms"), ("outage=1s", "3s"),
        ];
        foreach (var (argument, term) in mistakes)
        {
            var rejected = await application.ExecuteAsync(argument);
            Assert.False(rejected.Success);
            Message.Names(rejected.Message, term);
        }

        var running = application.ExecuteAsync("scenarios=outage", $"requests=api:{file}");
        var slot = application.Kit.Application.Services.GetRequiredService<DrillSlots>().All[0];
        await Eventually.Is(() => running.IsCompleted || slot.Report?.Results[0].Outcome == DrillOutcome.Running, TimeSpan.FromMinutes(2));
        Message.Names((await application.ExecuteAsync()).Message, "is running");
        Message.Names((await application.Kit.Application.ResourceCommands.ExecuteCommandAsync("group", "migrate-in")).Message, "drill");
        await Assert.ThrowsAsync<DistributedApplicationException>(() => application.Cache.InjectAsync(Fault.CutOffClients()));
        await application.Kit.Application.ResourceCommands.ExecuteCommandAsync("cache", DrillCommands.Cancel);

        var result = await running;
        Assert.False(result.Success);
        Message.Names($"{result.Message} {result.Data!.Value}", "canceled", "idle references cache");
        Assert.Contains("GET /orders", slot.Report!.Resources.SelectMany(resource => resource.Watched));
        await application.AssertRestoredAsync("api");

        // Cancel again, this time while one app waits for the other to start.
        using var canceled = new CancellationTokenSource();
        var drill = application.Cache.DrillAsync(cancellationToken: canceled.Token);
        await application.Kit.Application.ResourceNotifications.WaitForResourceAsync("backend", KnownResourceStates.Starting);
        await canceled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => drill);
        await application.AssertRestoredAsync("api");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task The_command_succeeds_only_if_there_was_something_to_watch()
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.AsProcess().AddOrders("api"));
        application.SaveAnswer(""" "discardChanges": true """);

        var quiet = await application.ExecuteAsync("scenarios=failover", "requests=/quiet, /missing");
        var busy = await application.ExecuteAsync("scenarios=failover", "requests=GET /orders");

        Assert.False(quiet.Success);
        Message.Names($"{quiet.Message} {quiet.Data!.Value}", "inconclusive", "nothing to watch", "--requests", "GET /missing", "404");
        Assert.True(busy.Success, busy.Data?.Value);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task The_app_is_not_blamed_if_a_drill_server_exits()
    {
        await using var application = await DrilledApplication.StartAsync(cache => cache.AsProcess().AddOrders("api", "subscriber"));
        var slot = application.Kit.Application.Services.GetRequiredService<DrillSlots>().All[0];

        var running = application.DrillAsync([DrillScenario.SilentConnections]);
        await Eventually.Is(() => running.IsCompleted || slot.Report?.Results[0].Outcome == DrillOutcome.Running, TimeSpan.FromMinutes(2));
        await application.Kit.Application.ResourceCommands.ExecuteCommandAsync("cache-drill-1", KnownResourceCommands.StopCommand);

        var report = await running;
        report.AssertResults("api silent-connections Inconclusive");
        Message.Names(report.Summary, "cache-drill-1");
        await application.AssertRestoredAsync("api");
    }
}
