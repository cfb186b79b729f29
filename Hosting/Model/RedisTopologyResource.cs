using RedisLib;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>A resource that represents a group of Redis servers that applications use as a single service.</summary>
/// <remarks>
/// The topology is the parent of its nodes and provides the connection string. It is healthy only when all nodes have their expected roles,
/// so an application only needs to call <c>WaitFor</c> on the topology.
/// </remarks>
/// <param name="name">The name of the resource, which is also the default connection string name.</param>
/// <param name="mode">The mode of the topology.</param>
[AspireExport]
public abstract partial class RedisTopologyResource(string name, RedisMode mode)
    : Resource(name), IResourceWithConnectionString, IResourceWithWaitSupport
{
    internal const string EndpointName = "tcp";

    /// <summary>The name of the additional endpoint that nodes have when TLS is enabled automatically.</summary>
    internal const string TlsEndpointName = "tls";

    /// <summary>Gets the mode of the topology, such as Sentinel or Cluster.</summary>
    public RedisMode Mode { get; } = mode;

    /// <summary>Gets the data nodes, including spare nodes, in name order. The list is empty in publish mode.</summary>
    /// <remarks>
    /// Nodes are normally created when the application starts. Reading <see cref="DataNodes"/>, <see cref="Sentinels"/> or
    /// <see cref="Nodes"/> earlier creates them immediately, and changing a setting afterward recreates them.
    /// </remarks>
    public IReadOnlyList<IRedisNodeResource> DataNodes => ReadNodesEarly()?.Create().DataNodes ?? [];

    /// <summary>Gets the sentinel nodes in name order. The list is empty unless the mode is <see cref="RedisMode.Sentinel"/>.</summary>
    public IReadOnlyList<IRedisNodeResource> Sentinels => ReadNodesEarly()?.Create().Sentinels ?? [];

    /// <summary>Gets all nodes of the topology: the data nodes followed by the sentinels.</summary>
    public IEnumerable<IRedisNodeResource> Nodes => DataNodes.Concat(Sentinels);

    /// <summary>Gets the parameter that contains the password of the nodes, or <see langword="null"/> if they have no password.</summary>
    public ParameterResource? PasswordParameter { get; internal set; }

    /// <summary>
    /// Gets the name under which the sentinels monitor the master, or <see langword="null"/> unless the mode is
    /// <see cref="RedisMode.Sentinel"/>.
    /// </summary>
    public virtual string? ServiceName => null;

    /// <summary>
    /// Gets the connection string expression for the topology, in a format that both RedisLib and StackExchange.Redis accept.
    /// </summary>
    /// <remarks>
    /// The format is <c>host:port,host:port,serviceName=mymaster,password=...</c>. It lists the sentinels if the topology has any, or the
    /// data nodes otherwise.
    /// </remarks>
    public ReferenceExpression ConnectionStringExpression => this.TryGetLastAnnotation<ConnectionStringRedirectAnnotation>(out var redirect)
        ? redirect.Resource.ConnectionStringExpression
        : PublishedConnection?.ConnectionString ?? ConnectionExpressions.ConnectionString(this);

    /// <summary>
    /// Gets the TLS options that RedisLib needs to trust the nodes, or <see langword="null"/> if TLS is disabled or the app is being
    /// published.
    /// </summary>
    internal RedisTls? Tls => ReadNodesEarly()?.PlanRuntime().Tls.Value?.Client;

    /// <summary>
    /// Gets a message that explains why the nodes can't run on this machine and what to install. The value is <see langword="null"/> if the
    /// nodes can run, and in publish mode.
    /// </summary>
    /// <remarks>
    /// Use this property to skip <c>WaitFor</c> in an app that can run without the topology. Read it after applying all settings.
    /// </remarks>
    public string? StartProblem => ReadNodesEarly()?.PlanRuntime().Decision.Error;

    internal TopologySettings Settings { get; } = new();

    /// <summary>Gets the shape of the topology, including the configured spare nodes.</summary>
    internal TopologyShape Shape => DeclaredShape.WithSpares(Settings.SpareNodes ?? DeclaredShape.Spares);

    /// <summary>Gets the URI scheme of the <see cref="EndpointName"/> endpoint.</summary>
    internal string Scheme => Settings.Tls == true ? "rediss" : "redis";

    /// <summary>Gets a reference to the endpoint that forwards to the primary. It is allocated when the application starts.</summary>
    internal EndpointReference PrimaryReference { get; } = PrimaryEndpoint.Declare(name);

    /// <summary>Gets the path of the directory that stores the temporary data of this run.</summary>
    internal string TemporaryPath { get; } = TemporaryRoot.NewPath();

    internal Func<KeyPair?> FindDeveloperCertificate { get; set; } = () => null;

    /// <summary>Gets or sets a function that returns the image from which container nodes get the .NET runtime for their agents.</summary>
    internal Func<string> GetRuntimeImage { get; set; } = () => NodeRuntime.DefaultImage;

    /// <summary>Gets or sets the object that creates the nodes in the application model. The value is null in publish mode.</summary>
    internal ITopologyNodes? NodesInModel { get; set; }

    /// <summary>Gets or sets how apps connect to the deployed topology. The value is null in run mode.</summary>
    internal IPublishedConnection? PublishedConnection { get; set; }

    /// <summary>Gets or sets the link to the <see cref="RedisResource"/> that represents this topology, or null if there is none.</summary>
    internal IRedisLink? Link { get; set; }

    /// <summary>Gets a value indicating whether the topology replaced an <c>AddRedis</c> resource.</summary>
    internal bool IsConverted => Link is { IsReplaced: true };

    /// <summary>Returns <see cref="NodesInModel"/> after applying the latest settings of the <c>AddRedis</c> resource.</summary>
    internal ITopologyNodes? ReadNodesEarly()
    {
        if (NodesInModel is { Plan: null })
        {
            Link?.CopySettings();
        }

        return NodesInModel;
    }

    /// <summary>Changes the settings, and discards any nodes that were created from the previous ones.</summary>
    internal void ChangeSettings(Action<TopologySettings> change)
    {
        Link?.CopySettings();
        change(Settings);
        NodesInModel?.Reset();
    }

    /// <summary>Enables or disables RaftNode as the server that the nodes run.</summary>
    /// <param name="useRaftNode">Whether to use RaftNode.</param>
    /// <param name="setting">The name of the method or configuration key that made the request, for use in error messages.</param>
    /// <exception cref="DistributedApplicationException">This type of topology doesn't support the requested server.</exception>
    internal void ChooseRaftNode(bool useRaftNode, string setting)
    {
        if (!SupportsBothServers && useRaftNode != (Settings.RaftNode == true))
        {
            throw new DistributedApplicationException(useRaftNode
                ? $"{setting}: {Name} requires Redis or Valkey because RaftNode has no {ModeNames.Of(Mode)} mode. Remove the setting, "
                    + "or use WithRaft, which provides automatic failover."
                : $"{setting}: {Name} requires RaftNode. Remove the setting, or use WithReplication or WithSentinel.");
        }

        if (useRaftNode)
        {
            RaftNodeServer.Enable(Settings);
        }
        else
        {
            RaftNodeServer.Disable(Settings);
        }
    }

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        PublishedConnection?.Properties ?? ConnectionExpressions.Properties(this);
}
