using RedisLib;
using RedisTopologies.Hosting.Control.Telemetry.Failovers;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that stop a node gracefully.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>The time that a stopping primary has to hand over its role. It's half of the time that a stop can take.</summary>
    private static readonly TimeSpan HandoverTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Runs a command that stops a node. A primary is first asked to hand over its role, if a replica can take over.</summary>
    /// <remarks>The agent also does that on the stop signal, but the relay then can't hold the clients' requests.</remarks>
    public async Task<ExecuteCommandResult> StopAsync(
        IRedisNodeResource node, Func<Task<ExecuteCommandResult>> stop, CancellationToken cancellationToken)
    {
        if (_agents is not null && Description is not null
            && _agents.Failover.CanHandOver(await PollAsync(cancellationToken).ConfigureAwait(false), node.Name))
        {
            await TryHandOverAsync(node.Name, cancellationToken).ConfigureAwait(false);
        }

        return await stop().ConfigureAwait(false);
    }

    private async Task TryHandOverAsync(string primary, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(HandoverTimeout);
        try
        {
            await ThrowIfPartitionedAsync(timeout.Token).ConfigureAwait(false);
            await RequestPromotionAsync(
                PromotionReason.Planned, node: null, () => Failover.HandOverAsync(primary, successor: null, timeout.Token), timeout.Token)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is RedisException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            HostingLog.NotHandedOver(_logger, _plan.Name, primary, ReplaceAddresses(failure.Message));
            await PollAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
