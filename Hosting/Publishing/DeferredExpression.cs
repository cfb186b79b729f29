namespace RedisTopologies.Hosting.Publishing;

/// <summary>An expression that is built when a publisher reads it, rather than when the AppHost references it.</summary>
/// <remarks>A resource with a connection string is the one kind of value that every publisher expands lazily.</remarks>
internal sealed class DeferredExpression(RedisTopologyResource topology, Func<ReferenceExpression> resolve) : IResourceWithConnectionString
{
    public string Name => topology.Name;

    public ResourceAnnotationCollection Annotations { get; } = [];

    public ReferenceExpression ConnectionStringExpression => resolve();

    string IManifestExpressionProvider.ValueExpression => resolve().ValueExpression;
}
