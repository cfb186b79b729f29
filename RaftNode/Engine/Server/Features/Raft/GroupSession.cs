using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>The state that the group keeps for a client.</summary>
internal sealed class GroupSession
{
    /// <summary>The greatest age of the data with <see cref="ReadMode.Stale"/>.</summary>
    public TimeSpan MaxStaleness { get; set; }

    /// <summary>A follower may answer the reads within so many bytes of input, once it has executed the index.</summary>
    public (long ReceivedBytes, long Index) ConfirmedReads { get; set; }

    /// <summary>Whether the leader gave no read index for the next command, which a follower then must not answer.</summary>
    public bool IsReadRefused { get; set; }

    /// <summary>The connection on which requests are forwarded to the leader, or null.</summary>
    public ProxyConnection? Proxy { get; set; }

    public Forwarding Forwarding { get; set; }

    /// <summary>The Unix time of the first MOVED, in milliseconds: 0 while this server serves the client, null if it never did.</summary>
    public long? RedirectedAt { get; set; }

    /// <summary>The near cache whose leases this connection carries, or null.</summary>
    public LeasedCache? Cache { get; set; }

    /// <summary>Whether the client ever had a cache. The client id names the cache, so a second one could be taken for the first.</summary>
    public bool HasOpenedCache { get; set; }

    /// <summary>Whether the client has asked for INFO replication, by which StackExchange.Redis finds the master.</summary>
    public bool SeeksRole { get; set; }

    /// <summary>Whether the client's requests are forwarded since a handover, even without <c>raft.follower-proxy</c>.</summary>
    public bool IsEscorted { get; set; }

    public static GroupSession Of(Session session) => session.Kept<GroupSession>();
}
