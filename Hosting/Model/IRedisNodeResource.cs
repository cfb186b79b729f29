namespace Aspire.Hosting.ApplicationModel;

/// <summary>Represents a server in a Redis topology, running as either a process or a container.</summary>
/// <remarks>
/// Node names don't indicate a role, because roles can change. The current role is available in the <c>redis.role</c> resource property.
/// </remarks>
public interface IRedisNodeResource : IResourceWithEndpoints, IResourceWithArgs, IResourceWithWaitSupport
{
    /// <summary>Gets the topology that this node belongs to.</summary>
    RedisTopologyResource Topology { get; }

    /// <summary>Gets a value indicating whether the node is a sentinel rather than a data node.</summary>
    bool IsSentinel { get; }
}
