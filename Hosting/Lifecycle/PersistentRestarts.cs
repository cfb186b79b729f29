namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Retries the start of each persistent node once.</summary>
/// <remarks>
/// When a node's configuration has changed, the orchestrator starts the new server without waiting for the old one to exit, so the first
/// attempt can fail because the port is in use.
/// </remarks>
internal sealed class PersistentRestarts(
    RedisTopologyResource topology,
    NodeConfigurator preparation,
    ResourceNotificationService notifications,
    ResourceCommandService commands)
{
    private readonly HashSet<IRedisNodeResource> _restarted = [];

    /// <summary>
    /// Restarts the nodes that have exited. Returns false if the nodes aren't persistent, have already been restarted once, or fail to
    /// start.
    /// </summary>
    public async Task<bool> TryRestartAsync(CancellationToken cancellationToken)
    {
        var exited = topology.Members.Where(node => notifications.TryGetCurrentState(node.Name, out var state)
            && NodeStates.HasExited(state.Snapshot.State?.Text)).ToArray();
        if (!topology.Plan!.IsPersistent || !exited.All(_restarted.Add))
        {
            return false;
        }

        foreach (var node in exited)
        {
            await preparation.WaitForPortsAsync(node, cancellationToken).ConfigureAwait(false);
            var result = await commands.ExecuteCommandAsync(node, KnownResourceCommands.StartCommand, cancellationToken)
                .ConfigureAwait(false);
            if (!result.Success)
            {
                return false;
            }
        }

        return true;
    }
}
