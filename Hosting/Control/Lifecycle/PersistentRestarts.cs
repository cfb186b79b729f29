using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Retries the start of each persistent node once.</summary>
/// <remarks>
/// When a node's configuration has changed, the orchestrator starts the new server without waiting for the old one to exit, so the first
/// attempt can fail because the port is in use.
/// </remarks>
internal sealed class PersistentRestarts(TopologyPlan plan, NodeConfigurator configurator, AppHostServices services)
{
    private readonly HashSet<IRedisNodeResource> _restarted = [];

    /// <summary>
    /// Restarts the nodes that have exited. Returns false if the nodes aren't persistent, have already been restarted once, or fail to
    /// start.
    /// </summary>
    public async Task<bool> TryRestartAsync(CancellationToken cancellationToken)
    {
        var exited = plan.Members.Where(node => NodeStates.HasExited(services.GetState(node.Name)?.State?.Text)).ToArray();
        if (!plan.IsPersistent || !exited.All(_restarted.Add))
        {
            return false;
        }

        var results = await Task.WhenAll(exited.Select(node => TryStartAsync(node, cancellationToken))).ConfigureAwait(false);
        return results.All(hasStarted => hasStarted);
    }

    private async Task<bool> TryStartAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        try
        {
            await configurator.WaitForPortsAsync(node, cancellationToken).ConfigureAwait(false);
        }
        catch (DistributedApplicationException)
        {
            // Don't rethrow. The error is already logged, and formation resumes when the user frees the port and starts the node.
            return false;
        }

        var result = await services.Commands.ExecuteCommandAsync(node, KnownResourceCommands.StartCommand, cancellationToken)
            .ConfigureAwait(false);
        return result.Success;
    }
}
