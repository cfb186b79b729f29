using RedisLib.Connections;

namespace RedisLib.NearCaching;

/// <summary>Implements near cache invalidation with Redis client tracking.</summary>
/// <remarks>
/// Reads and invalidations share the cache's dedicated connection, so they fail together. The shared connection isn't used because Redis 6
/// can insert invalidations into the middle of a transaction's reply.
/// </remarks>
internal sealed class TrackingProtocol : CacheProtocol
{
    /// <summary>
    /// How long cached entries are trusted after a successful PING, whose reply proves that all earlier invalidations have arrived. This
    /// limits staleness when a connection hangs, at a cost of three PINGs per second.
    /// </summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(1);

    private static readonly RedisCommand TrackingOn = RedisCommand.Create("CLIENT", "TRACKING", "ON");

    public override bool IsExact => false;

    public override async Task<FillRoute> OpenAsync(NodeConnection link, NodeConnection master)
    {
        await link.ExecuteUnobservedAsync(TrackingOn).ConfigureAwait(false);
        return new FillRoute(link, []);
    }

    public override async ValueTask<TimeSpan> RenewAsync(NodeConnection link, long invalidations, bool wantsLease)
    {
        await link.ExecuteUnobservedAsync(Handshake.Ping).ConfigureAwait(false);
        return Lease;
    }
}
