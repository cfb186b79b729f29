using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Environments;
using RedisTopologies.Hosting.Publishing.Omissions;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>The published form of a topology, and the addresses at which apps reach it.</summary>
/// <remarks>
/// The form depends on calls that can come in any order. Until <see cref="Complete"/> runs, the properties describe the model as it is so
/// far, and the expressions they return resolve to the final form.
/// </remarks>
/// <param name="builder">The builder of the application.</param>
/// <param name="topology">The topology.</param>
internal sealed class Publication(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
{
    private readonly bool _isForAzure = PublishingSteps.WriteManifest(builder);
    private readonly ParameterResource _connectionString = SecretParameter.Create(builder, ExistingServers.ParameterOf(topology));
    private bool _isExistingRequested;
    private bool _isComplete;
    private string? _finalReason;

    /// <summary>The node resources that a compute environment publishes, by name. Empty if no environment publishes the nodes.</summary>
    private IReadOnlyDictionary<string, ContainerResource> _nodes = new Dictionary<string, ContainerResource>(StringComparer.Ordinal);

    /// <summary>The certificates of the nodes, or null unless TLS was asked for.</summary>
    public PublishedCertificates? Certificates => topology.Settings.Tls == true ? field ??= new(builder, topology.Name) : null;

    public TopologyOmissions Omissions { get; } = new(topology);

    /// <summary>The compute environment that the AppHost assigned to the topology, or null.</summary>
    public IComputeEnvironmentResource? Environment { get; set; }

    /// <summary>The parameter that holds the connection string of existing servers, or null if the application doesn't use any.</summary>
    public ParameterResource? Existing =>
        _isExistingRequested || topology.IsExcludedFromPublish() || ReasonOfExisting is not null ? _connectionString : null;

    /// <summary>Why existing servers are used although the AppHost didn't request them, as a clause; or null.</summary>
    public string? ReasonOfExisting =>
        _isExistingRequested || HasOwnServersOnAzure is not null ? null
        : _isComplete ? _finalReason
        : ExistingServers.FindReason(builder, topology);

    /// <summary>Whether Azure gets the application's own servers rather than a managed Redis; null for what fits the topology.</summary>
    public bool? HasOwnServersOnAzure { get; private set; }

    /// <summary>The managed Redis in place of the topology, or null for servers of its own or existing ones.</summary>
    public ManagedRedis? Managed => _isForAzure && Existing is null && HasOwnServersOnAzure != true && !DefaultsToContainers
        ? topology.ManagedRedis
        : null;

    /// <summary>Whether servers of the application's own are published.</summary>
    public bool HasOwnServers => Existing is null && Managed is null;

    public ReferenceExpression ConnectionString => Defer(() => CurrentConnectionString);

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties =>
        CurrentProperties.Select(property => KeyValuePair.Create(property.Key, Defer(() => CurrentProperty(property.Key))));

    /// <summary>The addresses of the servers in the connection string.</summary>
    public IReadOnlyList<SeedAddress> SeedAddresses => AddressesOf(TopologyDeployment.Of(topology).Seeds);

    /// <summary>The address of the first data node.</summary>
    public SeedAddress FirstServerAddress => AddressesOf(TopologyDeployment.Of(topology).Groups[0])[0];

    /// <summary>A compute environment publishes <c>AddRedis</c> as a container, so an upgraded topology stays in containers.</summary>
    private bool DefaultsToContainers =>
        HasOwnServersOnAzure is null && topology.UpgradedFrom is not null && ComputeEnvironments.Of(builder).Count > 0;

    private ReferenceExpression CurrentConnectionString =>
        Existing is { } parameter ? ReferenceExpression.Create($"{parameter}")
        : Managed is null ? ConnectionExpressions.ConnectionString(topology)
        : ReferenceExpression.Create($"{new ManagedRedisValue(topology, ManagedRedisValue.ConnectionString)}");

    private IEnumerable<KeyValuePair<string, ReferenceExpression>> CurrentProperties =>
        Existing is not null ? []
        : Managed is { } managed ? PropertiesOf(managed)
        : ConnectionExpressions.Properties(topology);

    /// <summary>Publishes no servers.</summary>
    public void UseExisting()
    {
        _isExistingRequested = true;
        UpdateParameter();
    }

    /// <summary>Publishes new servers, also where there are some already.</summary>
    /// <param name="ownOnAzure">Whether Azure gets the application's own servers rather than a managed Redis.</param>
    public void UseNew(bool ownOnAzure)
    {
        HasOwnServersOnAzure = ownOnAzure;
        _isExistingRequested = false;
        UpdateParameter();
    }

    /// <summary>
    /// Adds the connection string parameter to the model, or removes it, to match the current form. The parameter of an excluded topology
    /// stays outside the model, so that it's required only if a published app references the topology.
    /// </summary>
    public void UpdateParameter()
    {
        if (!_isExistingRequested && ReasonOfExisting is null)
        {
            builder.Resources.Remove(_connectionString);
        }
        else if (!builder.Resources.Contains(_connectionString))
        {
            builder.AddResource(_connectionString);
        }
    }

    /// <summary>Fixes the published form once the model is complete, and adds the nodes if a compute environment publishes them.</summary>
    /// <exception cref="DistributedApplicationException">The environment can't run the nodes.</exception>
    public void Complete(PublicationLog log)
    {
        _finalReason = ReasonOfExisting;
        _isComplete = true;
        UpdateParameter();
        if (PublishingSteps.UsesEnvironments(builder))
        {
            if (HasOwnServers)
            {
                _nodes = EnvironmentNodes.Add(builder, topology, ComputeEnvironments.Choose(builder, topology, log));
            }

            EnvironmentNodes.RedirectWaits(builder, topology, [.. _nodes.Values]);
            ResourceOmissions.Report([topology], log);
        }
    }

    /// <summary>Manifest expressions are strings that are fixed when they're created, so deferring has no effect for azd.</summary>
    private ReferenceExpression Defer(Func<ReferenceExpression> resolve) =>
        _isComplete || _isForAzure ? resolve() : ReferenceExpression.Create($"{new DeferredExpression(topology, resolve)}");

    private ReferenceExpression CurrentProperty(string name) =>
        CurrentProperties.FirstOrDefault(property => property.Key == name).Value ?? throw new DistributedApplicationException(
            $"{topology.Name}: the connection property {name} isn't available in the published application. "
            + "Use the connection string instead, or call PublishAsContainer() if the topology uses existing servers.");

    private SeedAddress[] AddressesOf(NodeGroup group) =>
        [.. group.Nodes.Select(SeedAddress (node) => property => Defer(() => AddressOf(node, group.Ports.Port, property)))];

    private ReferenceExpression AddressOf(string node, int port, EndpointProperty property) => _nodes.TryGetValue(node, out var resource)
        ? ReferenceExpression.Create($"{resource.GetEndpoint(RedisTopologyResource.EndpointName).Property(property)}")
        : ReferenceExpression.Create($"{property switch
        {
            EndpointProperty.Host => node,
            EndpointProperty.Port => $"{port}",
            _ => $"{node}:{port}",
        }}");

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
