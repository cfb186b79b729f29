using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Topologies.Registration;

/// <summary>
/// Represents a connection to a topology as a specific ACL user. It isn't added to the model, and it uses the topology's name so that
/// environment variable names stay the same.
/// </summary>
internal sealed class UserConnection(RedisTopologyResource topology, TopologyUser user) : IResourceWithConnectionString
{
    public string Name => topology.Name;

    /// <summary>Gets the topology's annotations, so that <c>WaitFor</c> on this resource uses the topology's health check.</summary>
    public ResourceAnnotationCollection Annotations => topology.Annotations;

    public ReferenceExpression ConnectionStringExpression =>
        HasUser ? ConnectionExpressions.ConnectionString(topology, user) : topology.ConnectionStringExpression;

    /// <summary>
    /// Gets the manifest expression for the user's connection string. The default expression would refer to the connection string of the
    /// default user.
    /// </summary>
    string IManifestExpressionProvider.ValueExpression =>
        HasUser ? ConnectionStringExpression.ValueExpression : ((IManifestExpressionProvider)topology).ValueExpression;

    /// <summary>
    /// Gets a value indicating whether the ACL user exists on the servers. Managed and existing servers define their own users.
    /// </summary>
    private bool HasUser => topology.Publication?.HasOwnServers != false;

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> GetConnectionProperties() =>
        HasUser ? ConnectionExpressions.Properties(topology, user) : topology.Publication!.Properties;
}
