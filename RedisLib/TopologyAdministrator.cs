using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Modes;
using static RedisLib.RedisConfigurationException;

#pragma warning disable IDE0130 // The factory knows all modes, so it stands above them. Its namespace is released.
namespace RedisLib.Administration;

/// <summary>Makes the administrator of a topology.</summary>
public static class TopologyAdministrator
{
    /// <summary>Makes the administrator of the mode that the specification names. It starts to connect to the nodes at once.</summary>
    /// <param name="specification">The servers and their intended roles.</param>
    /// <param name="loggerFactory">The log, or null for none.</param>
    /// <exception cref="RedisConfigurationException">The specification cannot be met, such as fewer nodes than masters.</exception>
    public static ITopologyAdministrator Create(TopologySpecification specification, ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(specification);
        var mode = TopologyModes.Get(specification.Mode, nameof(specification.Mode));
        var nodes = specification.DataNodes;
        ThrowUnless(nodes.Count > 0, nameof(specification.DataNodes), "there is none: name at least one.");
        ThrowUnless(nodes.Distinct().Count() == nodes.Count, nameof(specification.DataNodes), "a node is named twice.");
        mode.Validate(specification);
        return mode.CreateAdministrator(specification, new AdministeredNodes(specification, loggerFactory ?? NullLoggerFactory.Instance));
    }
}
