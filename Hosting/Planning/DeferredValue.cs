namespace RedisTopologies.Hosting.Planning;

/// <summary>Represents a value that depends on nodes that haven't been created yet. The value is built when Aspire evaluates it.</summary>
/// <param name="topology">The topology.</param>
/// <param name="expected">The expression expected from the current settings. Only its text is used.</param>
/// <param name="build">Builds the expression after the nodes have been created.</param>
internal sealed class DeferredValue(RedisTopologyResource topology, ReferenceExpression expected, Func<ReferenceExpression> build)
    : IValueProvider, IManifestExpressionProvider, IValueWithReferences
{
    public string ValueExpression => expected.ValueExpression;

    public IEnumerable<object> References => topology.NodesInModel?.Plan is null ? [topology] : [build()];

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) => GetValueAsync(new(), cancellationToken);

    public ValueTask<string?> GetValueAsync(ValueProviderContext context, CancellationToken cancellationToken = default)
    {
        topology.ReadNodesEarly()?.Create();
        return build().GetValueAsync(context, cancellationToken);
    }
}
