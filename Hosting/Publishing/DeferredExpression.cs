namespace RedisTopologies.Hosting.Publishing;

/// <summary>A reference expression that is built when a publisher reads it, rather than when the AppHost references it.</summary>
/// <remarks>
/// This type poses as a resource with a connection string, because that is the only kind of value that every publisher expands lazily.
/// </remarks>
internal sealed class DeferredExpression(RedisTopologyResource topology, Func<ReferenceExpression> resolve) : IResourceWithConnectionString
{
    public string Name => topology.Name;

    public ResourceAnnotationCollection Annotations { get; } = [];

    public ReferenceExpression ConnectionStringExpression => resolve();

    string IManifestExpressionProvider.ValueExpression => resolve().ValueExpression;
}
