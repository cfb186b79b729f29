using RedisTopologies;
using RedisTopologies.Testing;
using Testing.Tests.Checks;
using TestServers;

namespace Testing.Tests;

/// <summary>Tests what application startup waits for and which errors it reports.</summary>
public sealed class StartTests
{
    private const string TelemetryVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>A shell command that prints the telemetry endpoint from the environment.</summary>
    private const string PrintEndpoint = "echo told ${" + TelemetryVariable + ":-nothing}";

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_topology_that_fails_to_start_is_reported_with_the_reason()
    {
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => TestApplication.StartAsync(app =>
            app.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithExecutable("no-such-redis-server")));
        Assert.Matches("cache: FailedToStart.*no-such-redis-server.*not installed", failure.Message);
    }

    [Fact]
    public async Task An_app_that_fails_is_reported_with_its_exit_code_and_output()
    {
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => TestApplication.StartAsync(app =>
            app.AddExecutable("api", "sh", ".", "-c", "echo no such table; exit 3").WithHttpEndpoint()));
        Assert.Contains("api: Finished, exit code 3", failure.Message, StringComparison.Ordinal);
        Assert.Contains("api: no such table", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_service_that_crashes_after_it_became_healthy_ends_the_wait_for_the_others()
    {
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => TestApplication.StartAsync(app =>
        {
            app.AddExecutable("worker", "sh", ".", "-c", "sleep 2; echo no certificate; exit 7");
            app.AddExecutable("api", "sleep", ".", "600").WithHttpEndpoint();
        }));
        Assert.StartsWith("worker exited with code 7.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("no certificate", failure.Message.Split("Resources:")[0], StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_check_ends_when_a_service_crashes_but_not_when_the_test_stops_or_restarts_one()
    {
        var directory = Directory.CreateTempSubdirectory("crash");
        var trigger = Path.Combine(directory.FullName, "crash");
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddRedisServer("cache").WithRuntime(RedisRuntime.Process);
            app.AddExecutable("api", "sh", ".", "-c", $"until [ -f '{trigger}' ]; do sleep 0.1; done; echo out of memory; exit 9");
            app.AddExecutable("worker", "sleep", ".", "600").WaitForCompletion(app.AddExecutable("job", "sh", ".", "-c", "exit 2"), 2);
        });
        var (cache, commands) = (application.Topology("cache"), application.Application.ResourceCommands);
        await commands.ExecuteCommandAsync("worker", KnownResourceCommands.StopCommand);
        await application.Notifications.WaitForResourceAsync("worker", KnownResourceStates.TerminalStates);
        await using var list = IdList.WithLongTimeouts(cache);

        var check = cache.CheckWritesAsync(Fault.KillPrimary(TimeSpan.FromMinutes(5)), list.AddAsync, list.ReadAsync);
        await cache.WaitUntilAsync(topology => topology.Primaries.Count == 0 || check.IsCompleted);
        Assert.True((await commands.ExecuteCommandAsync("api", KnownResourceCommands.RestartCommand)).Success);
        await File.WriteAllTextAsync(trigger, string.Empty);

        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => check);
        Assert.StartsWith("api exited with code 9.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("out of memory", failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<DistributedApplicationException>(cache.WaitUntilHealthyAsync);

        directory.Delete(recursive: true);
        await commands.ExecuteCommandAsync("api", KnownResourceCommands.StartCommand);
        await Eventually.Is(async () => await Record.ExceptionAsync(cache.WaitUntilHealthyAsync) is null);
    }

    [Fact]
    public async Task Completed_and_explicitly_started_resources_do_not_block_startup()
    {
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddExecutable("migration", "true", ".");
            app.AddExecutable("report", "sleep", ".", "600").WithExplicitStart();
        });
        await application.Application.ResourceNotifications.WaitForResourceAsync("migration", KnownResourceStates.Finished);
        Assert.Contains("report: NotStarted", application.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Apps_get_a_telemetry_endpoint_only_if_the_test_sets_one()
    {
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddExecutable("silent", "sh", ".", "-c", PrintEndpoint).WithOtlpExporter();
            app.AddExecutable("telling", "sh", ".", "-c", PrintEndpoint).WithOtlpExporter()
                .WithEnvironment(TelemetryVariable, "http://localhost:4999");
        });
        await application.Application.ResourceNotifications.WaitForResourceAsync("silent", KnownResourceStates.Finished);
        await application.Application.ResourceNotifications.WaitForResourceAsync("telling", KnownResourceStates.Finished);
        Assert.Contains("silent: told nothing", application.Report, StringComparison.Ordinal);
        Assert.Contains("telling: told http://localhost:4999", application.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_report_is_written_once_on_disposal()
    {
        var output = new List<string>();
        var application = await TestApplication.StartAsync(app => app.AddRedisServer("cache"), output.Add);
        Assert.Empty(output);

        await application.DisposeAsync();
        await application.DisposeAsync();

        Assert.Contains("cache-1: Running, Healthy, role master", Assert.Single(output), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_error_for_an_unknown_topology_lists_the_available_topologies()
    {
        await using var application = await TestApplication.StartAsync(app => app.AddRedisServer("cache"));
        var unknown = Assert.Throws<ArgumentException>(() => application.Topology("cash"));
        Assert.Matches("'cash'.*cache", unknown.Message);
        var exception = await Assert.ThrowsAsync<NotSupportedException>(application.Topology("cache").FailOverAsync);
        Assert.Matches("^cache .*no replica", exception.Message);
    }
}
