namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>A value of an Azure Managed Redis that is known only when it has been deployed.</summary>
/// <param name="topology">The topology that it stands for.</param>
/// <param name="output">The name of the value as the manifest has it, such as <c>outputs.hostName</c>.</param>
internal sealed class ManagedRedisValue(RedisTopologyResource topology, string output) : IValueProvider, IManifestExpressionProvider
{
    public const string HostName = "outputs.hostName";

    /// <summary>With the access key, from the key vault that azd makes.</summary>
    public const string ConnectionString = "secretOutputs.connectionString";
    public const string Password = "secretOutputs.password";
    public const string Uri = "secretOutputs.uri";

    public RedisTopologyResource Topology => topology;

    public string Output => output;

    public bool IsSecret => output != HostName;

    public string ValueExpression => $"{{{topology.Name}.{output}}}";

    public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) =>
        throw new DistributedApplicationException($"{topology.Name}: an Azure Managed Redis has no address before it is deployed.");
}
