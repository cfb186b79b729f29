using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the operations that a resize is made of.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Gets the logger that writes to the topology's console log.</summary>
    public ILogger Logger => _logger;

    /// <summary>Waits until the topology is formed.</summary>
    public Task WaitUntilFormedAsync(CancellationToken cancellationToken) =>
        Description is null ? Observer.NextAsync(PollInterval, cancellationToken) : Task.CompletedTask;

    /// <inheritdoc cref="TopologyWatcher.ChangeAsync"/>
    public Task ChangeAsync<TAdministrator>(Func<TAdministrator, Task> change, CancellationToken cancellationToken) =>
        Formed.ChangeAsync(change, cancellationToken);

    /// <summary>Removes a node from the topology, and waits until the change is saved and shown. The node keeps running.</summary>
    /// <exception cref="RedisException">A Raft group needs the node, or the change wasn't committed.</exception>
    public Task RemoveMemberAsync(string node, CancellationToken cancellationToken)
    {
        return _plan.Resource.VotesOnMembership
            ? ChangeWithClientsPausedAsync<IGroupAdministrator>(LeaveAsync, cancellationToken)
            : ChangeAsync<ITopologyAdministrator>(_ => LeaveAsync(group: null), cancellationToken);

        async Task LeaveAsync(IGroupAdministrator? group)
        {
            await (group?.RemoveAsync(GetEndpoint(node), cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            _plan.Membership.Leave(node);
        }
    }

    /// <summary>Saves the current state and shows it in the dashboard, if the topology is formed.</summary>
    public Task PublishAsync() => Description is null ? Task.CompletedTask : Formed.PublishAsync(CancellationToken.None);
}
