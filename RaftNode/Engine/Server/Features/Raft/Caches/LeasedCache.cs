using RaftNode.Raft.Host;
using RaftNode.Raft.Host.Leases;
using RaftNode.Server.Sessions;
using RaftNode.Server.Tracking;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Raft.Caches;

/// <summary>
/// Represents a client's near cache that holds a lease. Writes wait until the cache acknowledges their invalidations, which are sent in
/// parallel with log replication.
/// </summary>
internal sealed class LeasedCache(Session owner, RaftHost node, OutputBuffers outputs, LeasePenalty penalty) : IKeyCache
{
    private readonly ClientLeases _leases = node.Leadership!.Leases;

    /// <summary>Gets or sets the connection that carries the leases and invalidations, or null if the connection has been lost.</summary>
    public Session? Owner { get; set; } = owner;

    public ClientLease Lease { get; } = new(penalty);

    public bool HasLease => node.Now < Lease.ExpiresAt;

    /// <inheritdoc cref="ClientLeases.Renew"/>
    public TimeSpan Renew(TimeSpan maxDuration) => _leases.Renew(Lease, maxDuration, node.Now);

    /// <inheritdoc cref="ClientLease.Acknowledge"/>
    public void Acknowledge(long count, TimeSpan slow) => Lease.Acknowledge(count, node.Now, slow);

    public void Invalidate(ReadOnlySpan<byte> key, Session? changer)
    {
        if (BeginPush() is { } push)
        {
            push.WriteArrayHeader(1);
            push.WriteBulkString(key);
        }
    }

    public void InvalidateAll() => BeginPush()?.WriteNull();

    private RespWriter? BeginPush()
    {
        _leases.RecordInvalidation(Lease, node.Now);
        if (Owner is not { IsClosed: false } session)
        {
            return null;
        }

        var push = outputs.GetWriter(session);
        push.WritePushHeader(2);
        push.WriteBulkString("invalidate"u8);
        return push;
    }
}
