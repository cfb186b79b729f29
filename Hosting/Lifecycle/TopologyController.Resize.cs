using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary><content>Contains the operations that a resize is made of.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Gets the logger that writes to the topology's console log.</summary>
    public ILogger Logger => _logger;

    /// <inheritdoc cref="MasterTracker.Diverged"/>
    public IReadOnlySet<string> Diverged => _masterTracker.Diverged;

    /// <summary>Waits until the topology is formed.</summary>
    public async Task WaitUntilFormedAsync(CancellationToken cancellationToken)
    {
        while (Description is null)
        {
            await Task.Delay(PollInterval, _time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="TopologyWatcher.ChangeAsync(Func{IResizableAdministrator, Task}, CancellationToken)"/>
    public Task ChangeAsync(Func<IResizableAdministrator, Task> change, CancellationToken cancellationToken) =>
        Formed.ChangeAsync(change, cancellationToken);

    /// <summary>Removes a node from the topology, and waits until the change is saved and shown. The node keeps running.</summary>
    /// <exception cref="RedisException">A Raft group needs the node, or the change wasn't committed.</exception>
    public Task RemoveMemberAsync(string node, CancellationToken cancellationToken) => _plan.Resource.VotesOnMembership
        ? WithClientsPausedAsync(watcher => watcher.RemoveMemberAsync(node, cancellationToken), cancellationToken)
        : Formed.RemoveMemberAsync(node, cancellationToken);

    /// <summary>Saves the current state and shows it in the dashboard, if the topology is formed.</summary>
    public Task PublishAsync() => Description is null ? Task.CompletedTask : Formed.PublishAsync(CancellationToken.None);

    /// <summary>Returns the current data nodes. The master comes first, because that node is preferred when one has to be chosen.</summary>
    private TopologyNode[] GetDataNodes(string? master) =>
        [.. _plan.Members.Where(node => !node.IsSentinel).OrderByDescending(node => node.Name == master).Select(ToTopologyNode)];
}
