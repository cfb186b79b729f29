using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Omissions;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>The published form of a topology, and where programs find it then.</summary>
/// <param name="builder">The builder of the application.</param>
/// <param name="topology">The topology.</param>
internal sealed class Publication(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
{
    private readonly bool _isForAzure = PublishingSteps.WriteManifest(builder);

    /// <summary>The certificates of the nodes, or null unless TLS was asked for.</summary>
    public PublishedCertificates? Certificates => topology.Settings.Tls == true ? field ??= new(topology.Name) : null;

    public TopologyOmissions Omissions { get; } = new(topology);

    /// <summary>The parameter that holds the connection string of existing servers, where the application uses those.</summary>
    public ParameterResource? Existing { get; private set; }

    /// <summary>Why existing servers are used without having been asked for, as half a sentence; or null.</summary>
    public string? ReasonOfExisting { get; private set; }

    /// <summary>Whether Azure gets the application's own servers rather than a managed Redis; null for what fits the topology.</summary>
    public bool? HasOwnServersOnAzure { get; private set; }

    /// <summary>The managed Redis in place of the topology, or null for servers of its own or existing ones.</summary>
    public ManagedRedis? Managed => _isForAzure && Existing is null && HasOwnServersOnAzure != true ? topology.ManagedRedis : null;

    /// <summary>Whether servers of the application's own are published.</summary>
    public bool HasOwnServers => Existing is null && Managed is null;

    public ReferenceExpression ConnectionString =>
        Existing is { } parameter ? ReferenceExpression.Create($"{parameter}")
        : Managed is null ? ConnectionExpressions.ConnectionString(topology)
        : ReferenceExpression.Create($"{new ManagedRedisValue(topology, ManagedRedisValue.ConnectionString)}");

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties =>
        Existing is not null ? []
        : Managed is { } managed ? PropertiesOf(managed)
        : ConnectionExpressions.Properties(topology);

    /// <summary>The seed servers, by the names that they have on every target.</summary>
    public IReadOnlyList<SeedAddress> SeedAddresses
    {
        get
        {
            var seeds = TopologyDeployment.Of(topology).Seeds;
            return [.. seeds.Nodes.Select(SeedAddress (node) => property => ReferenceExpression.Create($"{property switch
            {
                EndpointProperty.Host => node,
                EndpointProperty.Port => $"{seeds.Ports.Port}",
                _ => $"{node}:{seeds.Ports.Port}",
            }}"))];
        }
    }

    /// <summary>Publishes no servers.</summary>
    /// <param name="reason">The reason, where the AppHost did not request it.</param>
    public void UseExisting(string? reason = null)
    {
        ReasonOfExisting = reason;
        Existing ??= builder.AddParameter(ExistingServers.ParameterOf(topology), secret: true).Resource;
    }

    /// <summary>Publishes no servers where there are some already, unless new ones were asked for.</summary>
    public void KeepExisting()
    {
        if (topology.IsExcludedFromPublish())
        {
            // The parameter is outside the model, so that it is asked for only where a published program refers to the topology.
            Existing ??= new ParameterResource(ExistingServers.ParameterOf(topology), _ => string.Empty, secret: true);
        }
        else if (Existing is null && HasOwnServersOnAzure is null && ExistingServers.FindReason(builder, topology) is { } reason)
        {
            UseExisting(reason);
        }
    }

    /// <summary>Publishes new servers, also where there are some already.</summary>
    /// <param name="ownOnAzure">Whether Azure gets the application's own servers rather than a managed Redis.</param>
    public void UseNew(bool ownOnAzure)
    {
        HasOwnServersOnAzure = ownOnAzure;
        ReasonOfExisting = null;
        if (Existing is { } parameter)
        {
            builder.Resources.Remove(parameter);
            Existing = null;
        }
    }

    private IEnumerable<KeyValuePair<string, ReferenceExpression>> PropertiesOf(ManagedRedis managed)
    {
        var host = new ManagedRedisValue(topology, ManagedRedisValue.HostName);
        yield return new("Host", ReferenceExpression.Create($"{host}"));
        yield return new("Port", ReferenceExpression.Create($"{$"{ManagedRedis.Port}"}"));
        yield return new("Password", ReferenceExpression.Create($"{new ManagedRedisValue(topology, ManagedRedisValue.Password)}"));
        yield return new("Uri", ReferenceExpression.Create($"{new ManagedRedisValue(topology, ManagedRedisValue.Uri)}"));
        yield return new("Endpoints", ReferenceExpression.Create($"{host}:{$"{ManagedRedis.Port}"}"));
        yield return new("Mode", ReferenceExpression.Create($"{ModeNames.Of(managed.Mode)}"));
    }
}
