using Hosting.Tests.Control;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.LivePage;
using TestServers;

namespace Hosting.Tests.Dashboard.LivePage;

[Trait("Duration", "Long")]
public sealed class RemedyTests
{
    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task The_remedies_follow_the_current_members_and_the_setting_is_restored_on_a_node_that_responds_late()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration[LivePageSettings.EnabledKey] = "true";
            return builder.AddRedisReplication("cache", replicas: 0).WithSpareNodes(3).WithFaultInjection();
        });
        using var page = await LivePageClient.CreateAsync(application);
        var cache = application.Services.Running("cache");
        var plan = new ExperimentPlan(ExperimentFault.DropReply, [Remedy.Wait, Remedy.MinReplicas]);
        async Task<string> GetMaxLagAsync(string node) =>
            (await application.RunAsync(node, "CONFIG", "GET", "min-replicas-max-lag")).AsMap().Single().Value.AsString();

        // A spare node isn't a replica.
        Assert.Contains("no replica", Assert.Single(Experiment.FindSkips(plan, [cache])).Reason);
        await application.ExecuteAsync("cache", "add-replica");
        await application.ExecuteAsync("cache", "add-replica");
        await application.RunAsync("cache-2", "CONFIG", "SET", "min-replicas-max-lag", "7");
        await Eventually.Is(() => Experiment.FindSkips(plan, [cache]).Count == 0);
        Assert.DoesNotContain("cache-4", (await application.ExecuteAsync("cache", "show-replication")).Data!.Value);

        using var started = await page.PostAsync("/api/experiment", plan);
        var result = await page.WaitForAsync<ExperimentView>("experiment", one => one.State == ExperimentState.Completed);
        var runs = result.Topologies[0].Runs;
        Assert.Equal([RunState.Completed, RunState.Completed, RunState.Completed], runs.Select(run => run.State));
        Assert.Equal([null, null, 2], runs.Select(run => run.Settings!.EnforcedMaxLagSeconds));
        Assert.Equal("7", await GetMaxLagAsync("cache-2"));

        var controller = application.Services.Running("cache").Controller;
        var setting = new TemporaryMinReplicas(["cache-1", "cache-2", "cache-3"], controller, application.Notifications);
        await setting.ApplyAsync(application.Deadline);
        await application.ExecuteAsync("cache-2", "pause");
        await application.ExecuteAsync("cache-3", "kill");
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(
            () => setting.RestoreAsync(TimeProvider.System, application.Deadline));
        Assert.Contains("on cache-2 yet", failure.Message);
        Assert.Equal("10", await GetMaxLagAsync("cache-1"));
        await application.ExecuteAsync("cache-2", "resume");
        await Eventually.Is(async () => await GetMaxLagAsync("cache-2") == "7");
    }

    [Fact]
    public async Task Restoring_the_setting_does_not_enable_writes_on_a_restarted_primary_that_is_not_confirmed()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisCluster("cache", replicasPerMaster: 0).WithFailoverTimes(TimeSpan.FromMinutes(5)));
        var setting = new TemporaryMinReplicas(["cache-1"], application.Services.Running("cache").Controller, application.Notifications);
        await setting.ApplyAsync(application.Deadline);

        // Kill the other primaries first, so that the restarted primary keeps rejecting writes.
        await Task.WhenAll(application.ExecuteAsync("cache-2", "kill"), application.ExecuteAsync("cache-3", "kill"));
        await application.ExecuteAsync("cache-1", "kill");
        await application.ExecuteAsync("cache-1", KnownResourceCommands.StartCommand);
        await application.WaitForPropertyAsync("cache-1", NodeStatus.ProblemProperty, text => text?.Contains("a majority of") == true);
        await setting.RestoreAsync(TimeProvider.System, application.Deadline);

        await Eventually.Is(async () => (await application.RunAsync("cache-1", "CLUSTER", "INFO")).AsString().Contains("cluster_state:ok"));
        await PrimaryRecoveryTests.AssertRejectsWritesAsync(application, "cache-1");
    }
}
