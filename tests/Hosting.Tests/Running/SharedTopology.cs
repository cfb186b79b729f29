using RedisLib;

namespace Hosting.Tests.Running;

/// <summary>One application for the tests of a class. The first test starts it.</summary>
public sealed class SharedTopology : IAsyncLifetime
{
    private TestApplication? _application;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _application?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <summary>The masters keep their roles through the stalls of a busy machine.</summary>
    internal async Task<TestApplication> StartedAsync(RedisMode mode) => _application ??= await TestApplication.StartAsync(builder =>
        TestTopologies.Add(builder, mode)
            .WithFailoverTimes(downAfter: TimeSpan.FromSeconds(30))
            .WithRedisConfiguration("cluster-replica-no-failover", "yes"));
}
