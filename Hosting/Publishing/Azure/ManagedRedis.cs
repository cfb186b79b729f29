using RedisLib;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>The settings by which Azure Managed Redis does what a topology does.</summary>
/// <param name="ClusteringPolicy">
/// The policy that clients see: <c>NoCluster</c> for one server, <c>OSSCluster</c> for a Redis Cluster. It can not be changed later.
/// </param>
/// <param name="Mode">The mode in which RedisLib uses it.</param>
internal sealed record ManagedRedis(string ClusteringPolicy, RedisMode Mode)
{
    /// <summary>The port at which it listens, with TLS.</summary>
    public const int Port = 10_000;
}
