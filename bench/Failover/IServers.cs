using RedisLib;
using RedisLib.Administration;

namespace Failover;

/// <summary>The servers of a topology, one of which is hit.</summary>
internal interface IServers : IAsyncDisposable
{
    /// <summary>The specification that an administrator needs to form the topology.</summary>
    TopologySpecification Specification { get; }

    /// <summary>The endpoints that clients ask first.</summary>
    IReadOnlyList<RedisEndpoint> Seeds { get; }

    /// <summary>Does to a server what is to be tried.</summary>
    Task HitAsync(RedisEndpoint victim, Fault fault);

    /// <summary>Lets a paused server go on.</summary>
    void Resume(RedisEndpoint victim);

    /// <summary>Waits until all that a master has acknowledged would outlive it. It may write a key of that master for this.</summary>
    Task WaitForReplicasAsync(RedisEndpoint master, string key);

    /// <summary>Returns the time from a moment of local time until the servers themselves had a new master; null where they do not say.</summary>
    TimeSpan? TimeUntilPromotion(DateTime moment);
}
