using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Running;

namespace RedisTopologies.Hosting.LivePage;

/// <summary>Observes one topology for the live page.</summary>
/// <remarks>
/// Resource states, health and faults come from the same sources as in the dashboard. Only the roles are queried here, because the
/// watcher polls too slowly and reports the topology's view of a node rather than the node's own.
/// </remarks>
internal sealed class TopologyMonitor(RunningTopology topology) : IAsyncDisposable
{
    /// <summary>The time to wait for fresh replies. A later reply is used by the next observation, so one node delays no other.</summary>
    private static readonly TimeSpan ReplyWait = TimeSpan.FromMilliseconds(40);

    private readonly NodeProbe[] _probes =
        [.. topology.Plan.Nodes.Select(node => new NodeProbe(node, topology.Controller, topology.Services.Time))];

    public async Task<TopologyView> ObserveAsync(CancellationToken cancellationToken)
    {
        var running = _probes.Where(probe =>
            GetSnapshot(probe.Node) is { } node && NodeStates.IsRunning(node.State?.Text) && !NodeCommands.IsPaused(node));
        await Task.WhenAll(running.Select(probe => probe.RefreshAsync())).WaitAsync(ReplyWait, topology.Services.Time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var snapshot = GetSnapshot(topology.Resource);
        return TopologyView.Create(
            topology.Plan,
            snapshot?.State?.Text,
            snapshot is null ? null : NodeCommands.GetProperty(snapshot, NodeStatus.TopologyProperty),
            topology.Controller.Description,
            [.. _probes.Select(Observe)],
            topology.Controller.Faults.GetFaults(node: null));
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_probes.Select(probe => probe.DisposeAsync().AsTask())).ConfigureAwait(false);

    private NodeObservation Observe(NodeProbe probe)
    {
        var snapshot = GetSnapshot(probe.Node);
        var state = snapshot?.State?.Text;
        var status = !NodeStates.IsRunning(state) && !topology.Plan.Membership.Includes(probe.Node.Name) ? NodeCondition.Spare
            : NodeStates.HasExited(state) || state == KnownResourceStates.NotStarted ? NodeCondition.Stopped
            : !NodeStates.IsRunning(state) ? (state == KnownResourceStates.Stopping ? NodeCondition.Stopped : NodeCondition.Starting)
            : NodeCommands.IsPaused(snapshot!) ? NodeCondition.Paused
            : probe.Condition;
        return new NodeObservation(probe.Node.Name, probe.Node.IsSentinel, status, status == NodeCondition.Spare ? null : probe.Report)
        {
            IsPartitioned = snapshot is not null && NodeCommands.GetProperty(snapshot, NodeStatus.PartitionedProperty) is not null,
        };
    }

    private CustomResourceSnapshot? GetSnapshot(IResource resource) => topology.Services.GetState(resource.Name);
}
