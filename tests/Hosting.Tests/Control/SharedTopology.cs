using RedisLib;

namespace Hosting.Tests.Control;

/// <summary>A fixture that shares one application among the tests in a class. The first test starts the application.</summary>
public sealed class SharedTopology : IAsyncLifetime
{
    private TestApplication? _application;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _application?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>
    /// Returns the shared application, starting it on first use. The failover settings prevent a stall on a busy machine from triggering a
    /// failover.
    /// </summary>
    internal async Task<TestApplication> StartedAsync(RedisMode mode) => _application ??= await TestApplication.StartAsync(builder =>
        TestTopologies.Add(builder, mode)
            .WithFailoverTimes(downAfter: TimeSpan.FromSeconds(30))
            .WithRedisConfiguration("cluster-replica-no-failover", "yes"));
}
