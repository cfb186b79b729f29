using RedisLib.Connections;

namespace RedisLib.NearCaching;

/// <summary>The commands by which a kind of server keeps a near cache informed.</summary>
internal abstract class CacheProtocol
{
    /// <summary>Whether writes wait until the cache has acknowledged their invalidations, or its lease has ended.</summary>
    public abstract bool IsExact { get; }

    /// <summary>The time for which the absence of a key is cached; null for as long as a value.</summary>
    public TimeSpan? LifeOfAbsence { get; init; }

    /// <summary>The command that gives a lease back, or null.</summary>
    public virtual RedisCommand? Close => null;

    /// <summary>Asks a server to send invalidations over a new connection.</summary>
    /// <param name="link">The cache's own connection.</param>
    /// <param name="master">The connection to the same server that all callers share.</param>
    /// <exception cref="RedisException">The server has refused, or has not answered.</exception>
    public abstract Task<FillRoute> OpenAsync(NodeConnection link, NodeConnection master);

    /// <summary>Asks for a lease, and acknowledges invalidations.</summary>
    /// <param name="link">The cache's own connection.</param>
    /// <param name="invalidations">The number of messages that the cache has carried out.</param>
    /// <param name="wantsLease">False to acknowledge only.</param>
    /// <returns>The length of the lease; zero for none.</returns>
    /// <exception cref="RedisException">The server no longer informs this cache, or has not answered.</exception>
    public abstract ValueTask<TimeSpan> RenewAsync(NodeConnection link, long invalidations, bool wantsLease);
}

/// <summary>The way of reads whose replies are stored.</summary>
/// <param name="Node">The connection that takes them.</param>
/// <param name="Prelude">The commands before each of them. After an error to one of these, the server does not track the key.</param>
internal sealed record FillRoute(NodeConnection Node, RedisCommand[] Prelude);
