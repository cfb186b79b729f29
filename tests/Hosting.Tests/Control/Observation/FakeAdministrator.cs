using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisTopologies.Hosting.Control.Observation;

namespace Hosting.Tests.Control.Observation;

/// <summary>An administrator whose descriptions the test supplies. Its failovers and formations block until they are canceled.</summary>
internal sealed class FakeAdministrator(Func<Task<TopologyDescription>> describe) : INodeAdministrator
{
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes when a failover or formation starts.</summary>
    public Task Started => _started.Task;

    public static TopologyDescription Describe(RedisEndpoint master) => new(
        RedisMode.MasterReplica, TopologyHealth.Healthy, [], [master], [], [new(master, NodeRole.Master, null, [], Problem: null)]);

    public TopologyObserver CreateObserver(TimeProvider time, Action<TopologyDescription>? record = null)
    {
        var observer = new TopologyObserver(() => [], Record, time);
        observer.Start(() => this);
        return observer;

        TopologyDescription Record(TopologyDescription description)
        {
            record?.Invoke(description);
            return description;
        }
    }

    public Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken) => describe();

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

    public NodeConnection GetConnection(RedisEndpoint node) => throw new RedisAdministrationException("The node is down.");

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes)
    {
    }

    public Task RefreshMembershipAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
