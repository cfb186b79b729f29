using RedisLib.Connections;

namespace RedisLib.NearCaching;

/// <summary>
/// Redis's client tracking. Reads and invalidations share the cache's own connection, so neither can be lost without the other. On the
/// callers' connection, Redis 6 would write invalidations into the middle of the reply to a transaction.
/// </summary>
internal sealed class TrackingProtocol : CacheProtocol
{
    /// <summary>
    /// The time for which an answered PING vouches for the entries: all earlier invalidations came before its reply. It bounds the age of
    /// a value when a link hangs, at three PINGs a second.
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
