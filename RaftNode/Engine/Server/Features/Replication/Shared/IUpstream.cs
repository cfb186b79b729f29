using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>Gives the master code of a standalone server access to the server's own link to its master.</summary>
internal interface IUpstream
{
    /// <summary>Gets the master's address, or null if this server is a master.</summary>
    HostAndPort? Master { get; }

    /// <summary>Gets whether the link to the master is up and streaming.</summary>
    bool IsLinkUp { get; }

    /// <summary>
    /// Gets the database selected by the master's replication stream. It is sent to chained replicas as <c>repl-stream-db</c>.
    /// </summary>
    int StreamDatabase { get; }

    /// <summary>Gets the replica's INFO replication fields, from <c>role</c> up to but not including <c>connected_slaves</c>.</summary>
    IEnumerable<(string Name, object Value)> Info { get; }

    /// <summary>Gets the reply to ROLE when this server is a replica.</summary>
    RespValue Role { get; }

    /// <summary>Makes this server a replica of the given master.</summary>
    /// <param name="master">The master's address.</param>
    /// <param name="failover">
    /// If not null, PSYNC FAILOVER is sent to promote the new master. The callback receives null on success or an error message.
    /// </param>
    void Follow(HostAndPort master, Action<string?>? failover = null);

    /// <summary>Promotes this server to master.</summary>
    void Promote();
}
