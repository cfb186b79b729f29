using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing.Agent;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Environments;
using RedisTopologies.Hosting.Publishing.Omissions;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Determines how a topology is published and which addresses apps use to connect to it.</summary>
/// <remarks>
/// The result depends on builder calls that can be made in any order. Until <see cref="Complete"/> runs, the properties reflect the current
/// state of the model, and the expressions that they return are resolved later, against the final state.
/// </remarks>
/// <param name="builder">The application builder.</param>
/// <param name="topology">The topology to publish.</param>
internal sealed class Publication(IDistributedApplicationBuilder builder, RedisTopologyResource topology) : IPublishedConnection
{
    private readonly bool _isForAzure = PublishingSteps.IsWritingManifest(builder);
    private readonly ParameterResource _connectionString = SecretParameter.Create(builder, ExistingServers.GetParameterName(topology));
    private bool _isExistingRequested;
    private bool _isComplete;
    private string? _finalReason;

    /// <summary>The node resources that a compute environment publishes, by name. Empty if no environment publishes the nodes.</summary>
    private IReadOnlyDictionary<string, ContainerResource> _nodes = new Dictionary<string, ContainerResource>(StringComparer.Ordinal);

    /// <summary>Gets the certificate parameters for the nodes, or null if TLS isn't enabled.</summary>
    public PublishedCertificates? Certificates => topology.Settings.Tls == true ? field ??= new(builder, topology.Name) : null;

    /// <summary>Gets the generated secret with which the nodes authenticate to each other. Apps never get it.</summary>
    public ParameterResource NodeSecret => topology.PeerSecret ?? (field ??=
        ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(builder, $"{topology.Name}-node-secret", special: false));

    public TopologyOmissions Omissions { get; } = new(topology);

    /// <summary>Gets or sets the compute environment that the AppHost assigned to the topology, if any.</summary>
    public IComputeEnvironmentResource? Environment { get; set; }

    /// <summary>
    /// Gets the parameter that holds the connection string of existing servers, or null if the topology is published with new servers.
    /// </summary>
    public ParameterResource? Existing =>
        _isExistingRequested || topology.IsExcludedFromPublish() || ExistingServersReason is not null ? _connectionString : null;

    /// <summary>
    /// Gets the reason why existing servers are used even though the AppHost didn't request them, or null if that isn't the case.
    /// </summary>
    public string? ExistingServersReason =>
        _isExistingRequested || HasOwnServersOnAzure is not null ? null
        : _isComplete ? _finalReason
        : ExistingServers.FindReason(builder, topology);

    /// <summary>
    /// Gets whether the topology is deployed to Azure as containers (true) or as Azure Managed Redis (false). Null selects the topology's
    /// default.
    /// </summary>
    public bool? HasOwnServersOnAzure { get; private set; }

    /// <summary>
    /// Gets the Azure Managed Redis instance that replaces the topology, or null if the topology uses containers or existing servers.
    /// </summary>
    public ManagedRedis? Managed => _isForAzure && Existing is null && HasOwnServersOnAzure != true && !DefaultsToContainers
        ? ICustomPublishing.For(topology).ManagedRedis
        : null;

    public bool HasOwnServers => Existing is null && Managed is null;

    public ReferenceExpression ConnectionString => Defer(() => CurrentConnectionString);

    public ClientTls? ClientTls => Certificates?.Client;

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> Properties =>
        CurrentProperties.Select(property => KeyValuePair.Create(property.Key, Defer(() => GetCurrentProperty(property.Key))));

    public IReadOnlyList<SeedAddress> SeedAddresses => GetAddresses(TopologyDeployment.Create(topology).Seeds);

    /// <summary>Gets the address of the first data node.</summary>
    public SeedAddress FirstServerAddress => GetAddresses(TopologyDeployment.Create(topology).Groups[0])[0];

    /// <summary>Gets the name for the Service that leads to the primary on Kubernetes. It avoids the names of other resources.</summary>
    public string PrimaryServiceName => $"{topology.Name}-primary".ToLowerInvariant() is var name
        && builder.Resources.Any(resource => resource is not ParameterResource && PublishedName.Normalize(resource.Name) == name)
            ? $"{name}-node"
            : name;

    public SeedAddress? PrimaryServiceAddress =>
        !_isForAzure && !PublishingSteps.UsesEnvironments(builder)
        && TopologyDeployment.Create(topology, canResize: true) is { PrimaryService: { } service } deployment
            ? property => FormatAddress(service, deployment.Groups[0].Ports.Port, property)
            : null;

    public SeedAddress PrimaryAddress => PrimaryServiceAddress is { } service
        ? property => ChooseByTarget((ReferenceExpression)service(property), (ReferenceExpression)FirstServerAddress(property))
        : FirstServerAddress;

    /// <summary>
    /// Gets a value indicating whether an upgraded <c>AddRedis</c> resource defaults to containers. Compute environments publish
    /// <c>AddRedis</c> as a container, and upgrading it to a topology shouldn't change that.
    /// </summary>
    private bool DefaultsToContainers =>
        HasOwnServersOnAzure is null && topology.IsConverted && ComputeEnvironments.GetAll(builder).Count > 0;

    private ReferenceExpression CurrentConnectionString =>
        Existing is { } parameter ? ReferenceExpression.Create($"{parameter}")
        : Managed is null ? ConnectionExpressions.ConnectionString(topology)
        : ReferenceExpression.Create($"{new ManagedRedisValue(topology, ManagedRedisValue.ConnectionString)}");

    private IEnumerable<KeyValuePair<string, ReferenceExpression>> CurrentProperties =>
        Existing is not null ? []
        : Managed is { } managed ? GetProperties(managed)
        : ConnectionExpressions.Properties(topology);

    public ReferenceExpression ChooseByTarget(ReferenceExpression onKubernetes, ReferenceExpression? elsewhere) =>
        ReferenceExpression.Create($"{new KubernetesValue(topology, onKubernetes, elsewhere)}");

    /// <summary>Configures the topology to use existing servers instead of publishing new ones.</summary>
    public void UseExisting()
    {
        _isExistingRequested = true;
        UpdateParameter();
    }

    /// <summary>Configures the topology to publish new servers, even if a connection string for existing servers is configured.</summary>
    /// <param name="ownOnAzure">True to run the nodes as containers in Azure; false to use Azure Managed Redis.</param>
    public void UseNew(bool ownOnAzure)
    {
        HasOwnServersOnAzure = ownOnAzure;
        _isExistingRequested = false;
        UpdateParameter();
    }

    /// <summary>
    /// Adds the connection string parameter to the model if the topology uses existing servers, and removes it otherwise.
    /// </summary>
    /// <remarks>
    /// The parameter of an excluded topology stays out of the model, so that it's required only if a published app references the topology.
    /// </remarks>
    public void UpdateParameter()
    {
        if (!_isExistingRequested && ExistingServersReason is null)
        {
            builder.Resources.Remove(_connectionString);
        }
        else if (!builder.Resources.Contains(_connectionString))
        {
            builder.AddResource(_connectionString);
        }
    }

    /// <summary>
    /// Finalizes how the topology is published, after the model is complete. Adds the nodes to the model if a compute environment publishes
    /// them.
    /// </summary>
    /// <exception cref="DistributedApplicationException">
    /// The nodes can't run in the environment or with their settings, or a connection string is configured but not declared.
    /// </exception>
    public void Complete(PublicationLog log)
    {
        _finalReason = ExistingServersReason;
        _isComplete = true;
        if (Existing is null && HasOwnServersOnAzure is null)
        {
            ExistingServers.RejectUndeclared(builder, topology);
        }

        // The Aspire CLI shows an exception from this method as a crash. Our Compose and Kubernetes publishers therefore check the
        // settings later, in PublishedApplication.ReadAsync.
        if (HasOwnServers && (_isForAzure || PublishingSteps.UsesEnvironments(builder)))
        {
            SettingConflicts.Reject(TopologyDeployment.Create(topology));
        }

        UpdateParameter();
        if (PublishingSteps.UsesEnvironments(builder))
        {
            if (HasOwnServers)
            {
                _nodes = EnvironmentNodes.Add(builder, topology, ComputeEnvironments.Choose(builder, topology, log), log);
            }

            EnvironmentNodes.RedirectWaits(builder, topology, [.. _nodes.Values]);
            ResourceOmissions.Report([topology], log);
        }
    }

    /// <summary>
    /// Defers an expression until the publisher reads it. For azd, the expression is resolved immediately, because manifest expressions are
    /// strings that can't change after they are created.
    /// </summary>
    private ReferenceExpression Defer(Func<ReferenceExpression> resolve) =>
        _isComplete || _isForAzure ? resolve() : ReferenceExpression.Create($"{new DeferredExpression(topology, resolve)}");

    private ReferenceExpression GetCurrentProperty(string name) =>
        CurrentProperties.FirstOrDefault(property => property.Key == name).Value ?? throw new DistributedApplicationException(
            $"{topology.Name}: the connection property {name} isn't available in the published application. "
            + "Use the connection string instead, or call PublishAsContainer() if the topology uses existing servers.");

    private SeedAddress[] GetAddresses(NodeGroup group) =>
        [.. group.Nodes.Select(SeedAddress (node) => property => Defer(() => GetAddress(node, group.Ports.Port, property)))];

    private ReferenceExpression GetAddress(string node, int port, EndpointProperty property) => _nodes.TryGetValue(node, out var resource)
        ? ReferenceExpression.Create($"{resource.GetEndpoint(RedisTopologyResource.EndpointName).Property(property)}")
        : FormatAddress(node, port, property);

    private static ReferenceExpression FormatAddress(string node, int port, EndpointProperty property) =>
        ReferenceExpression.Create($"{property switch
        {
            EndpointProperty.Host => node,
            EndpointProperty.Port => $"{port}",
            _ => $"{node}:{port}",
        }}");

    private IEnumerable<KeyValuePair<string, ReferenceExpression>> GetProperties(ManagedRedis managed)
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

internal static class TopologyPublication
{
    extension(RedisTopologyResource topology)
    {
        /// <summary>Gets the publishing configuration of the topology. The value is null in run mode.</summary>
        public Publication? Publication => (Publication?)topology.PublishedConnection;
    }
}
