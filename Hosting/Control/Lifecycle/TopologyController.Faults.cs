using RedisLib.Administration;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that connect fault injection to the nodes and the dashboard.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>The time that a link may be missing from the relay before a fault is rejected. Nodes reconnect every second.</summary>
    private static readonly TimeSpan ReconnectTimeout = TimeSpan.FromSeconds(5);

    public FaultInjector Faults { get; }

    /// <summary>Gets the relay on the announced ports, or null if the topology has none.</summary>
    public FaultRelay? FaultRelay => _faultRelay;

    /// <summary>
    /// Shows in the dashboard whether a node is paused. This can't be detected by polling, because a paused node looks like a busy one.
    /// </summary>
    public Task ShowPausedAsync(IRedisNodeResource node, bool isPaused) => _dashboard.SetPausedAsync(node, isPaused);

    /// <summary>Shows in the dashboard whether a node is partitioned from its peers.</summary>
    public Task ShowPartitionedAsync(IRedisNodeResource node, bool isPartitioned) => _dashboard.SetPartitionedAsync(node, isPartitioned);

    /// <summary>
    /// Clears the indicators of the faults that end when a node starts or is killed. The relay's faults stay in effect.
    /// </summary>
    public async Task ClearFaultsAsync(IRedisNodeResource node)
    {
        await _dashboard.SetPausedAsync(node, isPaused: false).ConfigureAwait(false);
        await _dashboard.SetPartitionedAsync(node, Faults.IsPartitioned(node.Name)).ConfigureAwait(false);
    }

    /// <summary>Ends the faults that a restart clears, and opens the announced ports of a node that is about to start.</summary>
    private async Task PrepareNetworkAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        await Faults.OnNodeStartingAsync(node.Name).ConfigureAwait(false);
        await ClearFaultsAsync(node).ConfigureAwait(false);
        if (_faultRelay is { } relay)
        {
            await _configurator.WaitForPortsAsync(node, () => relay.TryOpen(node), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Rejects a fault that would have no effect on a link because the relay doesn't see it.</summary>
    private async Task ThrowIfBypassedAsync(NetworkFault fault, CancellationToken cancellationToken)
    {
        string? FindNode(int port) => _plan.Nodes.FirstOrDefault(
            node => _configurator.GetAddress(node).Ports.Concat(_configurator.GetDirectAddress(node).Ports).Contains(port))?.Name;

        var start = _time.GetTimestamp();
        for (var observed = Description; observed is not null; observed = await NextAsync().ConfigureAwait(false))
        {
            var expected = BypassCheck.GetExpectedLinks(observed, FindNode);
            if (BypassCheck.FindMissing(fault, Faults.GetFaults(node: null), expected, _faultRelay!.Links) is not { } missing)
            {
                return;
            }

            if (_time.GetElapsedTime(start) > ReconnectTimeout)
            {
                throw new DistributedApplicationException(
                    $"The fault wasn't injected, because the connection from {missing.From} to {missing.To} doesn't pass through the relay "
                    + "and wouldn't be affected. Restart the nodes to undo any command that changed their addresses, such as REPLICAOF.");
            }
        }

        Task<TopologyDescription> NextAsync() => Observer.NextAsync(PollInterval, cancellationToken);
    }

    private async Task ShowFaultsAsync()
    {
        if (_faultRelay is null || _stopping.IsCancellationRequested)
        {
            return;
        }

        await Task.WhenAll(_plan.Nodes.Select(node => ShowPartitionedAsync(node, Faults.IsPartitioned(node.Name))))
            .ConfigureAwait(false);
        await PublishAsync().ConfigureAwait(false);
    }
}
