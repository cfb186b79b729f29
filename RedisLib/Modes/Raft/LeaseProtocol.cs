using RedisLib.Connections;
using RedisLib.NearCaching;

namespace RedisLib.Modes.Raft;

/// <summary>
/// The exact near cache of a Raft group. The cache's own connection has only leases, invalidations and acknowledgements. Reads stay on the
/// callers' connection: the leader holds their replies back, and an invalidation must not wait behind one.
/// </summary>
internal sealed class LeaseProtocol : CacheProtocol
{
    private const string Cache = "RAFT.CACHE";

    private static readonly RedisCommand Open = RedisCommand.Create(Cache, "OPEN");
    private static readonly RedisCommand TrackNextRead = RedisCommand.Create("CLIENT", "CACHING", "YES");

    public override bool IsExact => true;

    public override RedisCommand Close { get; } = RedisCommand.Create(Cache, "CLOSE");

    public override async Task<FillRoute> OpenAsync(NodeConnection link, NodeConnection master)
    {
        var id = (await link.ExecuteUnobservedAsync(Open).ConfigureAwait(false)).AsInt64();

        // Each read turns tracking on, because the callers' connection may have been made anew since the last one.
        return new FillRoute(master, [RedisCommand.Create("CLIENT", "TRACKING", "ON", "REDIRECT", id, "OPTIN"), TrackNextRead]);
    }

    public override async ValueTask<TimeSpan> RenewAsync(NodeConnection link, long invalidations, bool wantsLease)
    {
        var request = RedisCommand.Create(Cache, wantsLease ? "LEASE" : "ACK", invalidations);
        var reply = await link.ExecuteUnobservedAsync(request).ConfigureAwait(false);
        return wantsLease ? TimeSpan.FromMilliseconds(reply.AsInt64()) : TimeSpan.Zero;
    }
}
