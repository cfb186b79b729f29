using Microsoft.Extensions.Logging;
using RedisLib.Administration;

namespace RedisLib.Modes;

/// <summary>
/// A way of using a group of servers, with all that it decides for itself. Each mode is one implementation, in a folder of its own; shared
/// code never asks which one it works for.
/// </summary>
internal abstract class TopologyMode
{
    public abstract RedisMode Mode { get; }

    /// <summary>The mode's name in settings and addresses, such as <c>master-replica</c>.</summary>
    public abstract string Name { get; }

    /// <summary>The port of an endpoint that a connection string names without one.</summary>
    public virtual int DefaultPort => 6379;

    /// <summary>The same with <c>ssl=true</c>, as StackExchange.Redis has it.</summary>
    public virtual int DefaultTlsPort => 6380;

    /// <summary>The place of reads for an application that has no preference.</summary>
    public virtual ReadPreference DefaultReadFrom => ReadPreference.Replica;

    /// <summary>The advice for options without an endpoint.</summary>
    public virtual string MissingEndpoints => "it names no server: write at least one, such as localhost:6379.";

    /// <summary>The reason why a topology of this mode cannot be a side of a migration, with the remedy; null where it can.</summary>
    public virtual string? MigrationObstacle => null;

    /// <summary>Refuses options that lack a setting of this mode.</summary>
    /// <exception cref="RedisConfigurationException">One is missing.</exception>
    public virtual void Validate(RedisOptions options)
    {
    }

    /// <summary>Refuses a specification that cannot be met in this mode.</summary>
    /// <exception cref="RedisConfigurationException">The specification cannot be met.</exception>
    public virtual void Validate(TopologySpecification specification)
    {
    }

    /// <summary>Makes the connection of an application to a topology of this mode.</summary>
    public abstract IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory);

    /// <summary>Makes the administrator of a topology of this mode.</summary>
    public abstract ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes);
}
