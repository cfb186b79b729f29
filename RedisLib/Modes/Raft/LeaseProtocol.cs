using RedisLib.Connections;
using RedisLib.NearCaching;

namespace RedisLib.Modes.Raft;

/// <summary>Implements the lease-based protocol that keeps a near cache strongly consistent with a Raft group.</summary>
/// <remarks>
/// The cache's dedicated connection carries only leases, invalidations, and acknowledgments. Reads use the shared connection, because the
/// leader can delay read replies and invalidations must not queue behind them.
/// </remarks>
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

        // Enable tracking before every read, because the shared connection may have reconnected since the previous read.
        return new FillRoute(master, [RedisCommand.Create("CLIENT", "TRACKING", "ON", "REDIRECT", id, "OPTIN"), TrackNextRead]);
    }

    public override async ValueTask<TimeSpan> RenewAsync(NodeConnection link, long invalidations, bool wantsLease)
    {
        var request = RedisCommand.Create(Cache, wantsLease ? "LEASE" : "ACK", invalidations);
        var reply = await link.ExecuteUnobservedAsync(request).ConfigureAwait(false);
        return wantsLease ? TimeSpan.FromMilliseconds(reply.AsInt64()) : TimeSpan.Zero;
    }
}
