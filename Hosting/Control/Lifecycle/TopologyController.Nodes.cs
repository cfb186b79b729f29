using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary><content>Contains the members that prepare a node each time it starts.</content></summary>
internal sealed partial class TopologyController
{
    /// <summary>Creates the directories and configuration files of a process node. Called each time the node is about to start.</summary>
    public async Task PrepareProcessAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        foreach (var directory in Directories)
        {
            directory.Acquire();
            ExitCleanup.Shared.RemoveDirectoryAtExit(directory);
        }

        await JoinAsync(node, cancellationToken).ConfigureAwait(false);
        await _configurator.PrepareProcessAsync(node, cancellationToken).ConfigureAwait(false);
        Greet(node);
    }

    /// <summary>Returns the file that configures a container node. Called each time the node is about to start.</summary>
    public async Task<(string Path, string Text)> PrepareContainerAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        if (_plan.GetDirectory(node.Name).IsPersistent)
        {
            _plan.Directory.Acquire();
            PrivateFiles.CreateDirectory(_plan.Directory.GetNodePath(node.Name));
        }

        await _configurator.WaitForPortsUnlessPersistentAsync(node, cancellationToken).ConfigureAwait(false);
        await JoinAsync(node, cancellationToken).ConfigureAwait(false);
        Greet(node);
        return await _configurator.BuildFileAsync(node, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="NodeConfigurator.FingerprintAsync"/>
    public Task<string> FingerprintAsync(IRedisNodeResource node, CancellationToken cancellationToken) =>
        _configurator.FingerprintAsync(node, cancellationToken);

    private IEnumerable<TopologyDirectory> Directories => new[] { _plan.Directory, _plan.KeyDirectory, _plan.SessionDirectory }.Distinct();

    /// <summary>Makes a starting node a member. A drill server doesn't join.</summary>
    private async Task JoinAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        if (!_plan.DrillServers.Contains(node))
        {
            // Send the new shape to the other agents first, because they remove any node that joins from outside the shape.
            if (_plan.Membership.Join(node.Name) && Description is not null)
            {
                await PollAsync(cancellationToken).ConfigureAwait(false);
            }

            await PrepareNetworkAsync(node, cancellationToken).ConfigureAwait(false);
        }
    }

    private void Greet(IRedisNodeResource node) => _ = _agents?.Client.GreetAsync(node.Name, _services.Lifetime.ApplicationStopping);
}
