using RaftNode.Server.Features.Raft.Caches;
using RaftNode.Server.Features.Raft.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>Holds the Raft-related state of a client connection.</summary>
internal sealed class RaftSession
{
    /// <summary>Gets or sets the maximum age of the data that can be read in <see cref="ReadMode.Stale"/> mode.</summary>
    public TimeSpan MaxStaleness { get; set; }

    /// <summary>
    /// Gets or sets the read index confirmed by the leader and the input offset that it covers. A follower can serve reads received up to
    /// that offset once it has applied the index.
    /// </summary>
    public (long ReceivedBytes, long Index) ConfirmedReads { get; set; }

    /// <summary>
    /// Gets or sets whether the read index request for the next command failed. If it did, a follower must not serve that command.
    /// </summary>
    public bool IsReadRejected { get; set; }

    /// <summary>Gets or sets the connection used to forward this client's requests to the leader, or null if there is none.</summary>
    public ProxyConnection? Proxy { get; set; }

    public Forwarding Forwarding { get; set; }

    /// <summary>
    /// Gets or sets the time of the first MOVED reply since this node last served the client as leader, in Unix milliseconds. The value is
    /// 0 while the client is being served, and null if it has never been served.
    /// </summary>
    public long? RedirectedAt { get; set; }

    /// <summary>Gets or sets the near cache whose leases use this connection, or null if there is none.</summary>
    public LeasedCache? Cache { get; set; }

    /// <summary>
    /// Gets or sets whether this connection has ever opened a near cache. A cache is identified by its client ID, so a second cache on the
    /// same connection could be mistaken for the first.
    /// </summary>
    public bool HasOpenedCache { get; set; }

    /// <summary>Gets or sets whether the client has sent INFO replication, which StackExchange.Redis uses to discover the master.</summary>
    public bool UsesRoleDiscovery { get; set; }

    /// <summary>
    /// Gets or sets whether this client's requests are forwarded to the new leader after a leadership transfer, even if
    /// <c>raft.follower-proxy</c> is disabled.
    /// </summary>
    public bool IsForwardedAfterTransfer { get; set; }

    public static RaftSession Get(Session session) => session.GetState<RaftSession>();
}
