using RedisLib;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Describes the Azure Managed Redis configuration that is equivalent to a topology.</summary>
/// <param name="ClusteringPolicy">
/// The clustering policy: <c>NoCluster</c> for a single server or <c>OSSCluster</c> for a Redis Cluster. The policy can't be changed after
/// deployment.
/// </param>
/// <param name="Mode">The mode that RedisLib uses to connect.</param>
internal sealed record ManagedRedis(string ClusteringPolicy, RedisMode Mode)
{
    /// <summary>The TLS port that Azure Managed Redis listens on.</summary>
    public const int Port = 10_000;
}
