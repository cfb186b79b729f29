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

    public override string MissingEndpointsError =>
        "no sentinel is specified. Specify at least one, such as localhost:26379,serviceName=mymaster.";

    public override string MigrationError => MigrationChecks.SentinelNotSupported;

    public override void Validate(RedisOptions options) => ThrowUnless(
        !string.IsNullOrWhiteSpace(options.ServiceName),
        "Redis:ServiceName",
        "Sentinel mode requires the name of the monitored master. Add serviceName=mymaster to the connection string.");

    public override void Validate(TopologySpecification specification)
    {
        var sentinels = specification.Sentinels.Count;
        ThrowUnless(sentinels > 0, nameof(specification.Sentinels), "at least one sentinel is required.");
        ThrowUnless(
            !string.IsNullOrWhiteSpace(specification.ServiceName),
            nameof(specification.ServiceName),
            "the value is empty. Specify a name such as mymaster.");
        ThrowUnless(
            specification.Quorum >= 1 && specification.Quorum <= sentinels,
            nameof(specification.Quorum),
            $"{specification.Quorum} is not a valid quorum for {sentinels} sentinels. Specify a value from 1 to {sentinels}.");
    }

    public override IRedisConnection CreateConnection(RedisOptions options, ILoggerFactory loggerFactory) =>
        new SentinelConnection(options, loggerFactory);

    public override ITopologyAdministrator CreateAdministrator(TopologySpecification specification, AdministeredNodes nodes) =>
        new SentinelAdministrator(specification, nodes);
}
