using Microsoft.Extensions.Logging.Abstractions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Statistics;
using TestServers;

namespace Hosting.Tests.Lifecycle;

public sealed class TopologyWatcherTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);

    [Fact]
    public async Task A_slow_poll_does_not_restore_the_previous_master()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process).Resource;
        Assert.Equal(2, topology.Nodes.Count());
        await using var application = builder.Build();
        var publisher = new DashboardUpdater(topology.CreatePlan(), application.ResourceNotifications, TimeProvider.System);
        publisher.SetEndpoints(new() { ["cache-1"] = First, ["cache-2"] = Second });
        var memory = new MasterTracker(topology.CreatePlan(), NullLogger.Instance, TimeProvider.System);
        var administrator = new ManualAdministrator();
        using var watcher = new TopologyWatcher(
            topology.CreatePlan(),
            administrator,
            publisher,
            memory,
            () => TopologyStatistics.None,
            application.ResourceNotifications,
            NullLogger.Instance,
            TimeProvider.System);

        var slow = watcher.PollAsync(CancellationToken.None);
        var quick = watcher.PollAsync(CancellationToken.None);
        administrator.Complete(1, Describe(Second));
        Assert.Equal([Second], (await quick).Masters);
        administrator.Complete(0, Describe(First));

        Assert.Equal([Second], (await slow).Masters);
        Assert.Equal([Second], watcher.Description!.Masters);
        Assert.Equal("cache-2", memory.Master);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_new_master_is_persisted_while_a_command_or_repair_is_still_running(bool isCommand)
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process)
            .WithDataDirectory(_path).Resource;
        await using var application = builder.Build();
        var publisher = new DashboardUpdater(topology.CreatePlan(), application.ResourceNotifications, TimeProvider.System);
        publisher.SetEndpoints(new() { ["cache-1"] = First, ["cache-2"] = Second });
        var memory = new MasterTracker(topology.CreatePlan(), NullLogger.Instance, TimeProvider.System);
        var administrator = new BlockingAdministrator
        {
            Description = Describe(First) with { Health = isCommand ? TopologyHealth.Healthy : TopologyHealth.Degraded },
        };
        using var watcher = new TopologyWatcher(
            topology.CreatePlan(),
            administrator,
            publisher,
            memory,
            () => TopologyStatistics.None,
            application.ResourceNotifications,
            NullLogger.Instance,
            new FastTime());
        using var cancellation = new CancellationTokenSource();
        var watching = watcher.RunAsync(cancellation.Token);
        await Eventually.Is(() => IsWritten("cache-1"));

        var command = isCommand ? watcher.FailOverAsync(Second, cancellation.Token) : Task.CompletedTask;
        await administrator.Started.WaitAsync(Eventually.DefaultDeadline);
        administrator.Description = Describe(Second);
        await Eventually.Is(() => IsWritten("cache-2"));

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        await command.ContinueWith(_ => { }, TaskScheduler.Default);

        bool IsWritten(string master) => topology.CreatePlan().Directory.ReadState(RedisMode.MasterReplica)?.Master == master;
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    private static TopologyDescription Describe(RedisEndpoint master) => new(
        RedisMode.MasterReplica, TopologyHealth.Healthy, [], [master], [], [new(master, NodeRole.Master, null, [], Problem: null)]);

    /// <summary>A fake administrator whose <c>DescribeAsync</c> calls complete when the test supplies their results.</summary>
    private sealed class ManualAdministrator : ITopologyAdministrator
    {
        private readonly TaskCompletionSource<TopologyDescription>[] _results = [new(), new()];
        private int _calls;

        public void Complete(int call, TopologyDescription result) => _results[call].SetResult(result);

        public Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken) => _results[_calls++].Task;

        public Task FormAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    /// <summary>A fake administrator whose failover and formation operations block until they are canceled.</summary>
    private sealed class BlockingAdministrator : ITopologyAdministrator
    {
        private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public required TopologyDescription Description { get; set; }

        public Task Started => _started.Task;

        public Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken) => Task.FromResult(Description);

        public Task FormAsync(CancellationToken cancellationToken)
        {
            _started.TrySetResult();
            return new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }

        public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
        {
            await FormAsync(cancellationToken);
            throw new OperationCanceledException(cancellationToken);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    /// <summary>A time provider that runs 50 times faster than real time, which shortens the delay before a repair.</summary>
    private sealed class FastTime : TimeProvider
    {
        private const int Factor = 50;

        public override long GetTimestamp() => base.GetTimestamp() * Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / Factor, period / Factor);
    }
}
