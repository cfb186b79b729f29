using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>
/// Implements RAFT.CACHE, which handles leases and invalidation acknowledgments for strongly consistent near caches. See
/// docs/design/near-cache.md for the protocol.
/// </summary>
internal sealed class CacheCommand(LeasedCaches caches, RaftView group, RaftHostSettings settings, GracefulTransfer transfer)
{
    public Command Definition => RaftCommand.Define(
        "raft.cache", -2, RaftCommand.AnyTime | CommandFlags.Fast | CommandFlags.NoMulti, Execute) with
    {
        Summary = "Manage a consistent near cache. Writes wait until the cache acknowledges their invalidations or its lease expires",
        Arguments = "(OPEN | LEASE invalidations:integer | ACK invalidations:integer | CLOSE)",
        Categories = AclCategories.Connection,
    };

    private TimeSpan MaxLease => TimeSpan.FromMilliseconds(settings.CacheLeaseMilliseconds);

    private TimeSpan SlowDelay => MaxLease / 4;

    private static ReadOnlySpan<byte> InvalidCountError =>
        "ERR RAFT.CACHE expects the number of invalidations received on this connection"u8;

    private void Acknowledge(CommandContext context)
    {
        if (AcknowledgeCount(context) is not null)
        {
            context.Reply.WriteOk();
        }
    }

    private void Close(CommandContext context)
    {
        if (FindCache(context) is { Lease: var lease } cache)
        {
            cache.Acknowledge(lease.Sent, SlowDelay);
            lease.ExpiresAt = TimeSpan.Zero;
            LeasedCaches.Forget((Session)context.Client);
            context.Reply.WriteOk();
        }
    }

    /// <summary>
    /// Acknowledges the number of invalidations given in the request and returns the connection's cache. On failure, replies with an error
    /// and returns null.
    /// </summary>
    private LeasedCache? AcknowledgeCount(CommandContext context)
    {
        if (FindCache(context) is not { } cache || !context.TryReadAtLeast(2, 0, InvalidCountError, out var count))
        {
            return null;
        }

        if (count > cache.Lease.Sent)
        {
            context.Fail(InvalidCountError);
            return null;
        }

        cache.Acknowledge(count, SlowDelay);
        return cache;
    }

    private static LeasedCache? FindCache(CommandContext context)
    {
        var cache = RaftSession.Get((Session)context.Client).Cache;
        if (cache is null)
        {
            context.Fail("ERR this connection has no cache: send RAFT.CACHE OPEN first"u8);
        }

        return cache;
    }

    private void Execute(CommandContext context)
    {
        switch (context.Count)
        {
            case 3 when context.Is(1, "LEASE"u8):
                Renew(context);
                break;
            case 3 when context.Is(1, "ACK"u8):
                Acknowledge(context);
                break;
            case 2 when context.Is(1, "OPEN"u8):
                Open(context, (Session)context.Client);
                break;
            case 2 when context.Is(1, "CLOSE"u8):
                Close(context);
                break;
            default:
                context.Fail("ERR usage: RAFT.CACHE OPEN | LEASE invalidations | ACK invalidations | CLOSE"u8);
                break;
        }
    }

    private void Open(CommandContext context, Session session)
    {
        var error = session.Version != RespVersion.Resp3 ? "ERR RAFT.CACHE requires RESP3: send HELLO 3 first"u8
            : RaftSession.Get(session).HasOpenedCache ? "ERR RAFT.CACHE OPEN can be used only once per connection: reconnect first"u8
            : !group.IsServing ? "NOTLEADER only the leader grants leases: use ROLE to find the leader"u8
            : settings.CacheLeaseMilliseconds == 0 ? "ERR near cache leases are disabled because raft.cache-lease is 0"u8
            : caches.HasPlainTracking(session)
                ? "ERR this connection already receives invalidations: send RAFT.CACHE OPEN before CLIENT TRACKING"u8
            : [];
        if (!error.IsEmpty)
        {
            context.Fail(error);
            return;
        }

        caches.Open(session, group.Node!);
        context.Reply.WriteInteger(session.Id);
    }

    private void Renew(CommandContext context)
    {
        if (AcknowledgeCount(context) is { } cache)
        {
            var length = transfer.IsInProgress ? TimeSpan.Zero : cache.Renew(MaxLease);
            context.Reply.WriteInteger((long)length.TotalMilliseconds);
        }
    }
}
