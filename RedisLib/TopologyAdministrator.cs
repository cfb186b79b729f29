using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Modes;
using static RedisLib.RedisConfigurationException;

#pragma warning disable IDE0130 // This factory depends on all modes, so it lives in the root folder. Its namespace is public API.
namespace RedisLib.Administration;

/// <summary>Creates <see cref="ITopologyAdministrator"/> instances.</summary>
public static class TopologyAdministrator
{
    /// <summary>
    /// Creates an administrator for the specified topology. The administrator starts connecting to the nodes immediately.
    /// </summary>
    /// <param name="specification">The servers and their intended roles.</param>
    /// <param name="loggerFactory">The logger factory, or <see langword="null"/> to disable logging.</param>
    /// <exception cref="RedisConfigurationException">
    /// The specification is invalid, for example because it has fewer nodes than masters.
    /// </exception>
    public static ITopologyAdministrator Create(TopologySpecification specification, ILoggerFactory? loggerFactory = null)
    {
        ArgumentNullException.ThrowIfNull(specification);
        var mode = TopologyModes.Get(specification.Mode, nameof(specification.Mode));
        var nodes = specification.DataNodes;
        ThrowUnless(nodes.Count > 0, nameof(specification.DataNodes), "At least one data node is required.");
        ThrowUnless(nodes.Distinct().Count() == nodes.Count, nameof(specification.DataNodes), "The same node is listed more than once.");
        mode.Validate(specification);
        return mode.CreateAdministrator(specification, new AdministeredNodes(specification, loggerFactory ?? NullLoggerFactory.Instance));
    }
}
