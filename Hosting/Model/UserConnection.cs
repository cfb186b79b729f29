using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Model;

/// <summary>A topology as one of its users. It is outside the model, and has the topology's name so that variables keep theirs.</summary>
internal sealed class UserConnection(RedisTopologyResource topology, TopologyUser user) : IResourceWithConnectionString
{
    public string Name => topology.Name;

    /// <summary>A wait for this resource finds the topology's health check here.</summary>
    public ResourceAnnotationCollection Annotations => topology.Annotations;

    public ReferenceExpression ConnectionStringExpression =>
        HasUser ? ConnectionExpressions.ConnectionString(topology, user) : topology.ConnectionStringExpression;

    /// <summary>The usual expression names the topology's connection string, which is that of the default user.</summary>
    string IManifestExpressionProvider.ValueExpression =>
        HasUser ? ConnectionStringExpression.ValueExpression : ((IManifestExpressionProvider)topology).ValueExpression;

    /// <summary>Managed and existing servers have their own users.</summary>
    private bool HasUser => topology.Publication?.HasOwnServers != false;

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> GetConnectionProperties() =>
        HasUser ? ConnectionExpressions.Properties(topology, user) : topology.Publication!.Properties;
}
