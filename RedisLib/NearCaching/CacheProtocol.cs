using RedisLib.Connections;

namespace RedisLib.NearCaching;

/// <summary>Defines how a near cache receives invalidations and renews leases for a type of server.</summary>
internal abstract class CacheProtocol
{
    /// <summary>
    /// Gets a value indicating whether the cache is strongly consistent. If so, writes wait until the cache acknowledges their
    /// invalidations or its lease expires.
    /// </summary>
    public abstract bool IsExact { get; }

    /// <summary>Gets how long a missing key is cached, or null to cache it until it is invalidated.</summary>
    public TimeSpan? MissingKeyTtl { get; init; }

    /// <summary>Gets the command that releases a lease, or null if the protocol has none.</summary>
    public virtual RedisCommand? Close => null;

    /// <summary>Enables invalidation messages on a new connection.</summary>
    /// <param name="link">The cache's dedicated connection.</param>
    /// <param name="master">The shared connection to the same server.</param>
    /// <exception cref="RedisException">The server rejected the request or didn't respond.</exception>
    public abstract Task<FillRoute> OpenAsync(NodeConnection link, NodeConnection master);

    /// <summary>Renews the lease and acknowledges the invalidations that have been processed.</summary>
    /// <param name="link">The cache's dedicated connection.</param>
    /// <param name="invalidations">The total number of invalidation messages that the cache has processed.</param>
    /// <param name="wantsLease"><see langword="false"/> to acknowledge invalidations without renewing the lease.</param>
    /// <returns>The lease duration, or zero if no lease was granted.</returns>
    /// <exception cref="RedisException">The server no longer tracks this cache or didn't respond.</exception>
    public abstract ValueTask<TimeSpan> RenewAsync(NodeConnection link, long invalidations, bool wantsLease);
}

/// <summary>Describes how to send reads that populate the near cache.</summary>
/// <param name="Node">The connection to send the reads on.</param>
/// <param name="Prelude">The commands to send before each read. If any of them fails, the server doesn't track the key.</param>
internal sealed record FillRoute(NodeConnection Node, RedisCommand[] Prelude);
