using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Migration;
using static RedisLib.RedisConfigurationException;

namespace RedisLib.Modes.Sentinel;

/// <summary>Implements Sentinel mode, in which sentinels automatically promote a replica when the master fails.</summary>
internal sealed class SentinelMode : TopologyMode
{
    public override RedisMode Mode => RedisMode.Sentinel;

    public override string Name => "sentinel";

    public override int DefaultPort => 26379;

    public override int DefaultTlsPort => DefaultPort;

    public override string MissingEndpoints => "it names no sentinel: write at least one, such as localhost:26379,serviceName=mymaster.";

    public override string MigrationObstacle => MigrationChecks.OfSentinels;

    public override void Validate(RedisOptions options) => ThrowUnless(
        !string.IsNullOrWhiteSpace(options.ServiceName),
        "Redis:ServiceName",
        "Sentinel needs the name under which the master is watched: add serviceName=mymaster to the connection string.");

    public override void Validate(TopologySpecification specification)
    {
        var sentinels = specification.Sentinels.Count;
        ThrowUnless(sentinels > 0, nameof(specification.Sentinels), "there is none: name at least one.");
        ThrowUnless(
            !string.IsNullOrWhiteSpace(specification.ServiceName),
            nameof(specification.ServiceName),
            "it is empty: write a name such as mymaster.");
        ThrowUnless(
            specification.Quorum >= 1 && specification.Quorum <= sentinels,
            nameof(specification.Quorum),
            $"{specification.Quorum} of {sentinels} sentinels can never agree: write 1 to {sentinels}.");
    }

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new SentinelConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new SentinelAdministrator(specification, nodes);
}
