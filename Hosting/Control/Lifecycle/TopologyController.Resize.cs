using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the operations that a resize is made of.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Gets the logger that writes to the topology's console log.</summary>
    public ILogger Logger => _logger;

    /// <summary>Waits until the topology is formed.</summary>
    public Task WaitUntilFormedAsync(CancellationToken cancellationToken) =>
        Description is null ? Observer.NextAsync(PollInterval, cancellationToken) : Task.CompletedTask;

    /// <summary>Saves the current state and shows it in the dashboard, if the topology is formed.</summary>
    public Task PublishAsync() => Description is null ? Task.CompletedTask : Formed.PublishAsync(CancellationToken.None);
}
