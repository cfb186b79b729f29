namespace RedisTopologies.Hosting.Publishing;

/// <summary>Implemented by a topology resource that has its own deployment script or an equivalent managed service.</summary>
internal interface ICustomPublishing
{
    /// <summary>Gets the Azure Managed Redis configuration that is equivalent to this topology, or null if there is none.</summary>
    ManagedRedis? ManagedRedis => null;

    /// <summary>Returns the topology's implementation, or the defaults if it has none.</summary>
    static ICustomPublishing For(RedisTopologyResource topology) => topology as ICustomPublishing ?? new Defaults();

    /// <summary>Returns the shell functions that a published node uses to form, repair and leave the topology.</summary>
    NodeScript GetScript(IRedisNodeResource node) => NodeScript.Standalone;

    private sealed class Defaults : ICustomPublishing;
}
