using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Performs the steps of a fault on its target, and undoes them.</summary>
internal sealed class RunningFault(ExperimentTopology topology, FaultDefinition fault, FaultTarget target)
{
    /// <summary>The time, in addition to the lag, that writes get to fill the replication link before the primary is killed.</summary>
    private static readonly TimeSpan LagMargin = TimeSpan.FromMilliseconds(100);

    private ActiveFault? _network;
    private int _resetConnections;

    public string Description => fault.Describe(target.Node);

    /// <summary>Gets a value indicating whether the fault has nothing left to do, such as after its last dropped reply.</summary>
    public bool IsOver => !fault.StopsNode && (_network is null || !topology.Controller.Faults.Active.Contains(_network));

    /// <summary>Gets a value indicating whether the fault has affected any bytes, connections or processes.</summary>
    public bool HadEffect => fault.StopsNode || _network?.AffectedBytes > 0 || _resetConnections > 0;

    /// <summary>Gets a value indicating whether the heartbeats between nodes are enough to make <see cref="HadEffect"/> true.</summary>
    public bool AffectsHeartbeats => !fault.StopsNode && _network?.Fault is not (NetworkFault.DropReply or NetworkFault.ClientCut);

    /// <summary>Injects the fault. Call <see cref="EndAsync"/> even if this method throws.</summary>
    /// <param name="onEffect">Called after each step of the fault has taken effect, or null.</param>
    /// <param name="waitForWrite">Waits until a new write is acknowledged, or null if the caller isn't writing.</param>
    /// <param name="cancellationToken">A token to cancel the injection.</param>
    public async Task StartAsync(Action? onEffect, Func<Task>? waitForWrite, CancellationToken cancellationToken)
    {
        var faults = topology.Controller.Faults;
        if (fault.Network is { } create)
        {
            _network = await faults.InjectAsync(create(target.Node), cancellationToken).ConfigureAwait(false);
            onEffect?.Invoke();
        }

        if (fault.ActionDelay > TimeSpan.Zero)
        {
            await Task.Delay(fault.ActionDelay + LagMargin, topology.Time, cancellationToken).ConfigureAwait(false);

            // Kill right after a write. If the writer stalls on a busy machine, the link drains and nothing is left to lose.
            await (waitForWrite?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
        }

        if (fault.StopsNode)
        {
            await topology.ExecuteAsync(target.Node, fault.Action == FaultAction.Kill ? CommandNames.Kill : CommandNames.Pause)
                .ConfigureAwait(false);
        }
        else if (fault.Action == FaultAction.ResetConnections)
        {
            _resetConnections = await faults.ResetConnectionsAsync(target.Node, cancellationToken).ConfigureAwait(false);
        }

        onEffect?.Invoke();
    }

    /// <summary>Heals the network, and restarts or resumes the node unless that has already been done.</summary>
    public async Task EndAsync()
    {
        if (_network is not null)
        {
            await _network.DisposeAsync().ConfigureAwait(false);
        }

        var state = topology.GetState(target.Node);
        if (fault.Action == FaultAction.Kill && NodeStates.HasExited(state?.State?.Text))
        {
            await topology.ExecuteAsync(target.Node, KnownResourceCommands.StartCommand).ConfigureAwait(false);
        }
        else if (fault.Action == FaultAction.Pause && state is not null && NodeStatus.IsPaused(state))
        {
            await topology.ExecuteAsync(target.Node, CommandNames.Resume).ConfigureAwait(false);
        }
    }

    public string DescribeNoTraffic() => $"The fault '{Description}' met no traffic, so it tested nothing. "
        + (_network?.Fault is NetworkFault.DropReply drop
            ? $"Make sure that the client sends {drop.Command} to {target.Node}. A client library may send another command than you expect."
            : $"Make sure that the code under test uses {topology.Name} while the fault is active, and that its keys are on "
                + $"{target.Shard.Primary}.");
}
