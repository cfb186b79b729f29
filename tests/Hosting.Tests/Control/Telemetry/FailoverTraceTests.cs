using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.IntegrationTests;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Status;

namespace Hosting.Tests.Control.Telemetry;

/// <summary>Tests the traces of failovers and resizes on real servers.</summary>
[Trait("Duration", "Long")]
public sealed class FailoverTraceTests
{
    [Theory]
    [NightlyData(RedisMode.MasterReplica, "waiting for an operator")]
    [InlineData(RedisMode.Sentinel, "detection,election,announcement")]
    [NightlyData(RedisMode.Cluster, "detection,election:")]
    [NightlyData(RedisMode.Raft, "detection,election")]
    public Task A_kill_and_a_planned_failover_are_one_trace_each(RedisMode mode, string phases) =>
        AssertTracedAsync($"traced-{mode}".ToLowerInvariant(), mode, phases, executable: null);

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Tier", "Nightly")]
    public Task The_phases_are_also_found_in_the_log_of_Valkey() => AssertTracedAsync(
        "traced-valkey", RedisMode.Cluster, "detection,election:", CurrentServers.Find(CurrentServers.Valkey));

    [ContainerFact]
    [Trait("Needs", "Containers")]
    [Trait("Tier", "Nightly")]
    public async Task The_phases_are_also_found_in_the_logs_of_containers()
    {
        using var telemetry = new RecordedTelemetry("contained");
        await using var application =
            await TestApplication.StartAsync(builder => builder.AddRedisSentinel("contained").WithTestImage(), RedisRuntime.Container);
        var before = TimeProvider.System.GetUtcNow();

        await application.ExecuteAsync("contained-1", CommandNames.Kill);

        var killed = await telemetry.WaitForSpanAsync("failover to");
        await AssertPromotionAsync(telemetry, killed, before);
        await telemetry.WaitForSpanAsync("detection", killed);
    }

    [Fact]
    public async Task Stopping_a_Raft_leader_is_a_planned_failover()
    {
        using var telemetry = new RecordedTelemetry("stopped");
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisRaft("stopped"));
        var leader = await TestTopologies.LeaderAsync(application, "stopped");

        await application.ExecuteAsync(leader, KnownResourceCommands.StopCommand);

        Assert.Equal(leader, (await telemetry.WaitForSpanAsync("planned failover")).GetTagItem("redis.failover.old_primary"));
    }

    [Fact]
    public async Task A_resize_is_one_trace_and_its_failover_links_to_it()
    {
        using var telemetry = new RecordedTelemetry("resized");
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisReplication("resized"));

        var resizer = application.Services.GetRequiredService<RunningTopologies>().All[0].Resizer;
        await resizer.ResizeAsync(rules => rules.RemoveReplica("resized-1"), application.Deadline);

        var resize = await telemetry.WaitForSpanAsync("resize: removing resized-1");
        await telemetry.WaitForSpanAsync("failing over to", resize);
        Assert.Equal(ActivityStatusCode.Unset, resize.Status);
        Assert.Equal(resize.TraceId, Assert.Single((await telemetry.WaitForSpanAsync("planned failover")).Links).Context.TraceId);
    }

    private static async Task AssertTracedAsync(string name, RedisMode mode, string phases, string? executable)
    {
        using var telemetry = new RecordedTelemetry(name);
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var topology = TestTopologies.Add(builder, mode, name);
            return executable is null ? topology : topology.WithExecutable(executable);
        });
        await telemetry.WaitForSpanAsync("starting the nodes", await telemetry.WaitForSpanAsync("formation"));

        var before = TimeProvider.System.GetUtcNow();
        await application.ExecuteAsync(name, mode == RedisMode.Raft ? "transfer-leader" : "fail-over");
        var planned = await telemetry.WaitForSpanAsync("planned failover");
        await AssertPromotionAsync(telemetry, planned, before);
        Assert.Equal(0L, planned.GetTagItem("redis.failover.lag_bytes"));
        await telemetry.WaitForSpanAsync("rejoin", planned);
        await application.WaitUntilHealthyAsync(name);

        var primary = (string)planned.GetTagItem("redis.failover.new_primary")!;
        before = TimeProvider.System.GetUtcNow();
        await application.ExecuteAsync(primary, CommandNames.Kill);
        await (mode == RedisMode.MasterReplica ? application.ExecuteAsync(name, "fail-over") : Task.CompletedTask);
        var killed = await telemetry.WaitForSpanAsync("failover to");
        await AssertPromotionAsync(telemetry, killed, before);
        Assert.EndsWith($"{primary} was killed", killed.DisplayName, StringComparison.Ordinal);
        Assert.Equal(primary, killed.GetTagItem("redis.failover.old_primary"));
        Assert.Equal(mode == RedisMode.Raft ? "none" : "possible", killed.GetTagItem("redis.failover.write_loss"));
        await Task.WhenAll(phases.Split(',').Select(phase => telemetry.WaitForSpanAsync(phase, killed)));

        await application.ExecuteAsync(primary, KnownResourceCommands.StartCommand);
        await telemetry.WaitForSpanAsync($"rejoin: {primary}", killed);
        Assert.Single(telemetry.Roots, root => root.DisplayName.StartsWith("planned", StringComparison.Ordinal));
        Assert.Single(telemetry.Roots, root => root.DisplayName.EndsWith("was killed", StringComparison.Ordinal));
        Assert.Equal(telemetry.Roots.Count() - 1, telemetry.Read("redis.failovers"));
        Assert.EndsWith(primary, await application.PropertyAsync(name, NodeStatus.LastFailoverProperty), StringComparison.Ordinal);
    }

    private static async Task AssertPromotionAsync(RecordedTelemetry telemetry, Activity root, DateTimeOffset before)
    {
        var promotion = await telemetry.WaitForSpanAsync($"promotion of {root.GetTagItem("redis.failover.new_primary")}", root);
        Assert.Equal("server", promotion.GetTagItem("redis.time.source"));
        var time = DateTimeOffset.Parse((string)root.GetTagItem("redis.failover.promoted_at")!, CultureInfo.InvariantCulture);

        // The servers truncate their times to milliseconds.
        Assert.InRange(time, before.AddMilliseconds(-1), TimeProvider.System.GetUtcNow());
    }
}
