using RedisLib;
using RedisLib.Administration;

namespace Failover;

/// <summary>Represents the servers of a topology in which a fault can be injected.</summary>
internal interface IServers : IAsyncDisposable
{
    /// <summary>Gets the specification that a topology administrator needs to form the topology.</summary>
    TopologySpecification Specification { get; }

    /// <summary>Gets the seed endpoints that clients connect to first.</summary>
    IReadOnlyList<RedisEndpoint> Seeds { get; }

    /// <summary>Injects a fault into the specified server.</summary>
    Task InjectFaultAsync(RedisEndpoint victim, Fault fault);

    /// <summary>Resumes a paused server.</summary>
    void Resume(RedisEndpoint victim);

    /// <summary>
    /// Waits until all writes that the master has acknowledged are replicated. The implementation may write the specified key to do so.
    /// </summary>
    Task WaitForReplicasAsync(RedisEndpoint master, string key);

    /// <summary>
    /// Returns the time from the specified local timestamp until a new master was promoted, or <see langword="null"/> if the server logs
    /// show no promotion.
    /// </summary>
    TimeSpan? TimeUntilPromotion(DateTime since);
}
