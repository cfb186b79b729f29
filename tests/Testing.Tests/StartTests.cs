using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>Tests what application startup waits for and which errors it reports.</summary>
public sealed class StartTests
{
    private const string TelemetryVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>A shell command that prints the telemetry endpoint from the environment.</summary>
    private const string Told = "echo told ${" + TelemetryVariable + ":-nothing}";

    [Fact]
    public async Task A_topology_that_can_not_start_is_told_with_its_reason()
    {
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => TestApplication.StartAsync(app =>
            app.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithExecutable("no-such-redis-server")));
        Assert.Contains(
            "cache: FailedToStart, topology no-such-redis-server is not installed: install", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_fails_is_told_with_its_exit_code_and_its_last_words()
    {
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => TestApplication.StartAsync(app =>
            app.AddExecutable("api", "sh", ".", "-c", "echo no such table; exit 3").WithHttpEndpoint()));
        Assert.Contains("api: Finished, exit code 3", failure.Message, StringComparison.Ordinal);
        Assert.Contains("api: no such table", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Programs_that_have_done_their_work_or_wait_for_a_command_do_not_hold_up_the_start()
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
    public async Task Programs_send_telemetry_only_where_the_test_says()
    {
        await using var application = await TestApplication.StartAsync(app =>
        {
            app.AddExecutable("silent", "sh", ".", "-c", Told).WithOtlpExporter();
            app.AddExecutable("telling", "sh", ".", "-c", Told).WithOtlpExporter()
                .WithEnvironment(TelemetryVariable, "http://localhost:4999");
        });
        await application.Application.ResourceNotifications.WaitForResourceAsync("silent", KnownResourceStates.Finished);
        await application.Application.ResourceNotifications.WaitForResourceAsync("telling", KnownResourceStates.Finished);
        Assert.Contains("silent: told nothing", application.Report, StringComparison.Ordinal);
        Assert.Contains("telling: told http://localhost:4999", application.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_report_is_handed_out_once_at_the_end()
    {
        var output = new List<string>();
        var application = await TestApplication.StartAsync(app => app.AddRedisServer("cache"), output.Add);
        Assert.Empty(output);

        await application.DisposeAsync();
        await application.DisposeAsync();

        Assert.Contains("cache-1: Running, Healthy, role master", Assert.Single(output), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topology_that_the_application_has_not_is_told_with_those_that_it_has()
    {
        await using var application = await TestApplication.StartAsync(app => app.AddRedisServer("cache"));
        var unknown = Assert.Throws<ArgumentException>(() => application.Topology("cash"));
        Assert.StartsWith(
            "The application has no Redis topology 'cash'. Available topologies: cache.", unknown.Message, StringComparison.Ordinal);
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(application.Topology("cache").FailOverAsync);
        Assert.Equal("cache has no replica to fail over to. Use a topology that has replicas.", refusal.Message);
    }
}
