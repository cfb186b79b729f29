using Microsoft.Extensions.Logging;
using NodeAgent.Core.Settings;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Decides how to replace running nodes that can't cooperate with the published ones.</summary>
internal static partial class ProtocolUpgrade
{
    /// <summary>Returns whether all nodes of a topology must stop before any of them is updated, and logs a warning if so.</summary>
    /// <param name="context">The deployment context.</param>
    /// <param name="topology">The topology.</param>
    /// <param name="outdated">The names of the topology's running nodes that don't have the current protocol label.</param>
    /// <exception cref="DistributedApplicationException">The deployment would also remove one of those nodes.</exception>
    public static bool RequiresRestart(DeploymentContext context, TopologyDeployment topology, IReadOnlyCollection<string> outdated)
    {
        var name = topology.Topology.Name;
        if (outdated.Except(topology.Nodes, StringComparer.Ordinal).FirstOrDefault() is { } removed)
        {
            throw new DistributedApplicationException(
                $"{name} can't be upgraded and made smaller in one deployment, because {removed} couldn't hand over its data. "
                + "Deploy it with its current size first.");
        }

        // The servers of a Raft group cooperate without their agents.
        if (outdated.Count == 0 || topology.Groups[0].Settings.Kind is NodeKind.Standalone or NodeKind.Raft)
        {
            return false;
        }

        LogRestart(context.Logger, name);
        return true;
    }

    [LoggerMessage(113, LogLevel.Warning, "{Topology} has nodes from another version that can't cooperate with the new ones, so all its "
        + "nodes restart together. They keep their data, but the topology is unavailable until they are back.")]
    private static partial void LogRestart(ILogger logger, string topology);
}
