namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Represents an output of an Azure Managed Redis instance that is available only after deployment.</summary>
/// <param name="topology">The topology that the instance replaces.</param>
/// <param name="output">The name of the output in the manifest, such as <c>outputs.hostName</c>.</param>
internal sealed class ManagedRedisValue(RedisTopologyResource topology, string output) : IValueProvider, IManifestExpressionProvider
{
    public const string HostName = "outputs.hostName";

    /// <summary>
    /// The output for the connection string, including the access key. The value is stored in the key vault that azd creates.
    /// </summary>
    public const string ConnectionString = "secretOutputs.connectionString";
    public const string Password = "secretOutputs.password";
    public const string Uri = "secretOutputs.uri";

    public RedisTopologyResource Topology => topology;

    public string Output => output;

    public bool IsSecret => output != HostName;

    public string ValueExpression => $"{{{topology.Name}.{output}}}";

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        throw new DistributedApplicationException($"{topology.Name}: Azure Managed Redis outputs aren't available until after deployment.");
}
