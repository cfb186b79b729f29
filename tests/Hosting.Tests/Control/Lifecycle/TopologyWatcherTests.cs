using Hosting.Tests.Control.Observation;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Planning.Files;
using TestServers;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class TopologyWatcherTests : IDisposable
{
    private readonly string _path = Path.Combine(Path.GetTempPath(), $"hosting-tests-{Guid.NewGuid():N}");

    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);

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
        var time = new FastTime();
        var description = FakeAdministrator.Describe(First) with { Health = isCommand ? TopologyHealth.Healthy : TopologyHealth.Degraded };
        var administrator = new FakeAdministrator(() => Task.FromResult(description));
        await using var observer = administrator.CreateObserver(time, observed => memory.Record(observed, publisher.Names));
        using var watcher = new TopologyWatcher(
            topology.CreatePlan(), observer, publisher, memory, application.ResourceNotifications, NullLogger.Instance, time);
        using var cancellation = new CancellationTokenSource();
        var watching = watcher.RunAsync(cancellation.Token);
        await Eventually.Is(() => IsWritten("cache-1"));

        var command = isCommand
            ? watcher.ChangeAsync<ITopologyAdministrator>(one => one.FailOverAsync(Second, cancellation.Token), cancellation.Token)
            : Task.CompletedTask;
        await administrator.Started.WaitAsync(Eventually.DefaultDeadline);
        description = FakeAdministrator.Describe(Second);
        await Eventually.Is(() => IsWritten("cache-2"));

        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        await command.ContinueWith(_ => { }, TaskScheduler.Default);

        bool IsWritten(string master) => topology.CreatePlan().Directory.ReadState(RedisMode.MasterReplica)?.Master == master;
    }

    public void Dispose() => TemporaryRoot.Remove(_path);

    /// <summary>A time provider that runs 50 times faster than real time, which shortens the delay before a repair.</summary>
    private sealed class FastTime : TimeProvider
    {
        private const int Factor = 50;

        public override long GetTimestamp() => base.GetTimestamp() * Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime / Factor, period / Factor);
    }
}
