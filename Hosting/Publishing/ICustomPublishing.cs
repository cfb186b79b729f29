using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Implemented by a topology resource whose published nodes cooperate, or that has an equivalent managed service.</summary>
internal interface ICustomPublishing
{
    /// <summary>Gets the Azure Managed Redis configuration that is equivalent to this topology, or null if there is none.</summary>
    ManagedRedis? ManagedRedis => null;

    /// <summary>Gets the number of masters among which a new topology divides its keys, or null if one primary holds all keys.</summary>
    int? Shards => null;

    /// <summary>Returns the topology's implementation, or the defaults if it has none.</summary>
    static ICustomPublishing For(RedisTopologyResource topology) => topology as ICustomPublishing ?? new Defaults();

    /// <summary>Returns all ACL rules of a user on a node.</summary>
    string GetRules(IRedisNodeResource node, TopologyUser user) => $"{user.Rules} {NodeUser.ClientRules}";

    private sealed class Defaults : ICustomPublishing;
}
