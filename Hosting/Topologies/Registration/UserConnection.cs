using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Publishing;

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

    public ReferenceExpression ConnectionStringExpression => ConnectionExpressions.ConnectionString(topology, user);

    /// <summary>
    /// Gets the manifest expression for the user's connection string. The default expression would refer to the connection string of the
    /// default user.
    /// </summary>
    string IManifestExpressionProvider.ValueExpression => ConnectionStringExpression.ValueExpression;

    public IEnumerable<KeyValuePair<string, ReferenceExpression>> GetConnectionProperties() =>
        ConnectionExpressions.Properties(topology, user);

    /// <summary>Throws if the published servers don't have the user, unless only excluded apps reference it.</summary>
    /// <exception cref="DistributedApplicationException">The topology is published as Azure Managed Redis or existing servers.</exception>
    public void ValidatePublication(DistributedApplicationModel model)
    {
        var apps = model.Resources
            .Where(app => app.Annotations.OfType<ResourceRelationshipAnnotation>().Any(one => one.Resource == this)).ToArray();
        if (topology.Publication is not { HasOwnServers: false } publication
            || (apps.Length > 0 && apps.All(app => app.IsExcludedFromPublish())))
        {
            return;
        }

        var servers = publication.Managed is null ? "existing servers" : "Azure Managed Redis";
        throw new DistributedApplicationException(
            $"{Name}: AsUser(\"{user.Name}\") can't be published, because this package doesn't create users on {servers}. "
            + "Call PublishAsContainer() to deploy nodes that have the user, or pass the user's own connection string with "
            + $"AddConnectionString. To give the app the same access as other apps, reference {Name} without AsUser when publishing.");
    }
}
