using Microsoft.Extensions.Logging;
using RedisLib.Administration;

namespace RedisLib.Modes;

/// <summary>
/// The base class for topology modes, such as Sentinel or Cluster. Each mode implements its own defaults, validation, and factories, so
/// that shared code doesn't need to branch on the mode.
/// </summary>
internal abstract class TopologyMode
{
    public abstract RedisMode Mode { get; }

    /// <summary>Gets the name of the mode as it appears in settings and URLs, such as <c>master-replica</c>.</summary>
    public abstract string Name { get; }

    /// <summary>Gets the port to use when an endpoint in a connection string doesn't specify one.</summary>
    public virtual int DefaultPort => 6379;

    /// <summary>Gets the default port when the connection string has <c>ssl=true</c>. The value matches StackExchange.Redis.</summary>
    public virtual int DefaultTlsPort => 6380;

    /// <summary>Gets the error message for options that don't specify any endpoints.</summary>
    public virtual string MissingEndpointsError => "no server is specified. Specify at least one, such as localhost:6379.";

    /// <summary>
    /// Gets a message that explains why this mode can't be a migration source or target and what to do instead, or null if it supports
    /// migration.
    /// </summary>
    public virtual string? MigrationError => null;

    /// <summary>Validates that the options include the settings that this mode requires.</summary>
    /// <exception cref="RedisConfigurationException">A required setting is missing.</exception>
    public virtual void Validate(RedisOptions options)
    {
    }

    /// <summary>Validates that this mode supports the topology specification.</summary>
    /// <exception cref="RedisConfigurationException">The specification isn't valid for this mode.</exception>
    public virtual void Validate(TopologySpecification specification)
    {
    }

    /// <summary>Creates a client connection to a topology that uses this mode.</summary>
    public abstract IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory);

    /// <summary>Creates an administrator for a topology that uses this mode.</summary>
    public abstract ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes);
}
