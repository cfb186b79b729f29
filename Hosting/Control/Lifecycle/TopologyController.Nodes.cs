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

        var master = await JoinAsync(node, cancellationToken).ConfigureAwait(false);
        await _configurator.PrepareProcessAsync(node, master, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the configuration file contents for a container node. Called each time the node is about to start.</summary>
    public async Task<string> PrepareContainerAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        if (_plan.GetDirectory(node.Name).IsPersistent)
        {
            _plan.Directory.Acquire();
            PrivateFiles.CreateDirectory(_plan.Directory.GetNodePath(node.Name));
        }

        await _configurator.WaitForPortsUnlessPersistentAsync(node, cancellationToken).ConfigureAwait(false);
        var master = await JoinAsync(node, cancellationToken).ConfigureAwait(false);
        return await _configurator.BuildConfigurationAsync(node, master, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="NodeConfigurator.FingerprintAsync"/>
    public Task<string> FingerprintAsync(IRedisNodeResource node, CancellationToken cancellationToken) =>
        _configurator.FingerprintAsync(node, cancellationToken);

    private IEnumerable<TopologyDirectory> Directories => new[] { _plan.Directory, _plan.KeyDirectory, _plan.SessionDirectory }.Distinct();

    /// <summary>
    /// Makes a starting node a member, and returns the master that it should replicate, or null. If the topology is already formed, the
    /// nodes are queried first. A drill server doesn't join.
    /// </summary>
    private async Task<string?> JoinAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        if (_plan.DrillServers.Contains(node))
        {
            return null;
        }

        _plan.Membership.Join(node.Name);
        await ReplaceIfDataIsLostAsync(node, cancellationToken).ConfigureAwait(false);
        await PrepareNetworkAsync(node, cancellationToken).ConfigureAwait(false);
        if (!_plan.Resource.PersistsRoles && Description is not null)
        {
            await Observer.PollAsync(cancellationToken).ConfigureAwait(false);
        }

        return _masterTracker.GetMasterToReplicate(node.Name);
    }
}
