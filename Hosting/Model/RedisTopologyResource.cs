using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Encryption;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Handles;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Relay;
using RedisTopologies.Hosting.Runtime;

namespace Aspire.Hosting.ApplicationModel;

/// <summary>
/// A group of Redis servers that is used as one. It is the parent of its nodes, has a connection string, and is healthy
/// only while the contract of its mode holds, so that a <c>WaitFor</c> on it is all that an application needs.
/// </summary>
/// <param name="name">The name of the resource, which is also the default name of its connection string.</param>
/// <param name="mode">The mode in which the servers work together.</param>
[AspireExport]
public abstract partial class RedisTopologyResource(string name, RedisMode mode)
    : Resource(name), IResourceWithConnectionString, IResourceWithWaitSupport
{
    internal const string EndpointName = "tcp";

    /// <summary>The further endpoint of nodes whose TLS has come on by itself.</summary>
    internal const string TlsEndpointName = "tls";

    private readonly Dictionary<string, NodePorts> _chosenPorts = new(StringComparer.Ordinal);

    /// <summary>The mode in which the servers work together.</summary>
    public RedisMode Mode { get; } = mode;

    /// <summary>The servers that hold data, including spare Raft nodes, in name order. Empty in publish mode.</summary>
    /// <remarks>
    /// Nodes are normally created when the application starts. Reading <see cref="DataNodes"/>, <see cref="Sentinels"/> or
    /// <see cref="Nodes"/> earlier creates them at that point, and a later setting replaces them.
    /// </remarks>
    public IReadOnlyList<IRedisNodeResource> DataNodes => NodesInModel?.Create().DataNodes ?? [];

    /// <summary>The sentinels, in the order of their names; empty outside <see cref="RedisMode.Sentinel"/>.</summary>
    public IReadOnlyList<IRedisNodeResource> Sentinels => NodesInModel?.Create().Sentinels ?? [];

    /// <summary>All nodes: the servers that hold data, then the sentinels.</summary>
    public IEnumerable<IRedisNodeResource> Nodes => DataNodes.Concat(Sentinels);

    /// <summary>The password of every node, or null when they have none.</summary>
    public ParameterResource? PasswordParameter { get; internal set; }

    /// <summary>The name under which the sentinels watch the master; null outside <see cref="RedisMode.Sentinel"/>.</summary>
    public virtual string? ServiceName => null;

    /// <summary>
    /// <c>host:port,host:port,serviceName=mymaster,password=...</c>, which RedisLib and StackExchange.Redis both read. It
    /// names the servers that hold data, or the sentinels where there are some.
    /// </summary>
    public ReferenceExpression ConnectionStringExpression => this.TryGetLastAnnotation<ConnectionStringRedirectAnnotation>(out var redirect)
        ? redirect.Resource.ConnectionStringExpression
        : Publication?.ConnectionString ?? ConnectionExpressions.ConnectionString(this);

    /// <summary>
    /// The options with which RedisLib trusts the servers of the connection string; null without TLS, and in publish mode.
    /// </summary>
    public RedisTls? Tls => NodesInModel?.Runtime.Tls.Value?.Client;

    /// <summary>
    /// The reason why this machine can not run the nodes, and what to install, in one line; null where it can, and in publish mode. A
    /// program that can do without the topology leaves out its <c>WaitFor</c> then. Read it after the last setting.
    /// </summary>
    public string? StartProblem => NodesInModel?.Runtime.Decision.Problem;

    internal ClientTls? ClientTls => (NodesInModel, Plan?.Tls?.Client) switch
    {
        (null, _) => Publication?.Certificates?.Client,
        (_, { } tls) => new(tls.Host!, ReferenceExpression.Create($"{tls.Authority}")),
        _ => Plan is null && Settings.Tls == true ? new(KeyPair.Host, ReferenceExpression.Empty) : null,
    };

    internal Func<KeyPair?> FindDeveloperCertificate { get; set; } = () => null;

    /// <summary>The scheme of the endpoint <see cref="EndpointName"/>.</summary>
    internal string Scheme => Settings.Tls == true ? "rediss" : "redis";

    /// <summary>The endpoint by which nodes know each other, and which the connection string names.</summary>
    internal string AnnouncedEndpointName => Plan?.Tls is { KeepsClearPorts: true } ? TlsEndpointName : EndpointName;

    /// <summary>The published form of the topology; absent when the application runs.</summary>
    internal Publication? Publication { get; set; }

    /// <summary>The <c>AddRedis</c> resource that this topology replaced, or null if the topology was added directly.</summary>
    internal RedisResource? UpgradedFrom { get; set; }

    /// <summary>The <see cref="RedisResource"/> that represents this topology, or null if there is none.</summary>
    internal RedisHandle? Handle { get; set; }

    /// <summary>The topology's single address. It is set when the application starts, and is null in publish mode.</summary>
    internal PrimaryEndpoint? Primary { get; set; }

    /// <summary>The endpoint of <see cref="Primary"/>. It is allocated when the application starts.</summary>
    internal EndpointReference PrimaryReference { get; } = PrimaryEndpoint.Declare(name);

    /// <summary>Whether the topology runs locally and its nodes haven't been created yet.</summary>
    internal bool IsPending => NodesInModel is { Created: null };

    /// <summary>The topology on the other side of a migration, or null.</summary>
    internal RedisTopologyResource? MigrationPartner { get; set; }

    /// <summary>Whether a migration has the writes elsewhere, so that no node may become a master.</summary>
    internal bool IsRetired { get; set; }

    /// <summary>The certificates and keys of each node by their file names. Nodes also trust the other side of a migration.</summary>
    internal IReadOnlyDictionary<string, string> TlsFiles => Plan!.Tls?.FilesTrusting(MigrationPartner?.Plan!.Tls) ?? [];

    internal TopologySettings Settings { get; } = new();

    /// <summary>The nodes in the application model; absent when the application is published.</summary>
    internal TopologyNodes? NodesInModel { get; set; }

    /// <summary>The decisions about the nodes, or null before the nodes are created and in publish mode.</summary>
    internal TopologyPlan? Plan => NodesInModel?.Created?.Plan;

    /// <summary>The directory of this run for data that is not kept.</summary>
    internal string TemporaryPath { get; } = TemporaryRoot.NewPath();

    /// <summary>The nodes that the topology consists of now.</summary>
    internal IReadOnlyList<IRedisNodeResource> Members => [.. Nodes.Where(node => Plan!.Membership.Includes(node.Name))];

    /// <summary>The addresses of one endpoint of the nodes in the connection string.</summary>
    internal IReadOnlyList<SeedAddress> SeedAddresses(string endpoint)
    {
        if (Publication is { } publication)
        {
            return publication.SeedAddresses;
        }

        // Before the nodes exist, placeholders with the same names produce the same expression text.
        IResourceWithEndpoints[] members = IsPending
            ? [.. Shape.NodeNames(Name).Where((_, index) => !Shape.IsSpareAt(index)).Select(node => new ContainerResource(node))]
            : [.. Members];
        var seeds = Shape.Sentinels > 0 ? members[^Shape.Sentinels..] : Settings.ServicePort is null ? members : members[..1];
        return [.. seeds.Select(SeedAddress (node) => new EndpointReference(node, endpoint).Property)];
    }

    /// <summary>The connection properties for a reference to the handle. Its host, port and URI are always those of a data node.</summary>
    internal IEnumerable<KeyValuePair<string, ReferenceExpression>> PropertiesForHandle() =>
        Publication is { HasOwnServers: false } publication
            ? publication.Properties
            : ConnectionExpressions.Properties(this, user: null, forHandle: true);

    /// <summary>Makes RaftNode the server of the nodes, or rules it out.</summary>
    /// <param name="isWanted">True for RaftNode.</param>
    /// <param name="setting">The method or key that asks for it, for the message.</param>
    /// <exception cref="DistributedApplicationException">This kind of topology needs the other server.</exception>
    internal void ChooseRaftNode(bool isWanted, string setting)
    {
        if (!RunsOnEitherServer && isWanted != (Settings.RaftNode == true))
        {
            throw new DistributedApplicationException(isWanted
                ? $"{setting}: {Name} needs Redis or Valkey, since RaftNode has no {ModeNames.Of(Mode)} mode. Leave the setting out, or "
                    + "take AddRedisRaft, which fails over by itself."
                : $"{setting}: {Name} runs on RaftNode only. Leave the setting out, or take AddRedisServer or AddRedisSentinel.");
        }

        if (isWanted)
        {
            RaftNodeServer.RunIn(Settings);
        }
        else
        {
            RaftNodeServer.KeepFrom(Settings);
        }
    }

    /// <summary>Free ports for a node, the same ones whenever the nodes are made anew.</summary>
    internal NodePorts ChosenPorts(string node, int index)
    {
        if (!_chosenPorts.TryGetValue(node, out var ports))
        {
            ports = Shape.TakeFreePortsAt(index);
            if (index == 0 && Settings.ServicePort is { } wanted && FreePorts.TryTake(wanted))
            {
                ports = ports with { Port = wanted };
            }

            _chosenPorts.Add(node, ports);
        }

        return ports;
    }

    IEnumerable<KeyValuePair<string, ReferenceExpression>> IResourceWithConnectionString.GetConnectionProperties() =>
        Publication?.Properties ?? ConnectionExpressions.Properties(this);
}
