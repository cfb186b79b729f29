using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Shared;

/// <summary>A single server's side towards its master, as the serving side sees it.</summary>
internal interface IUpstream
{
    /// <summary>The master; null while this server is one.</summary>
    HostAndPort? Master { get; }

    /// <summary>Whether the master's stream is arriving.</summary>
    bool IsLinkUp { get; }

    /// <summary>The database that the master's stream has selected: <c>repl-stream-db</c> for a chained replica.</summary>
    int StreamDatabase { get; }

    /// <summary>A replica's lines of INFO, from <c>role</c> to the one before <c>connected_slaves</c>.</summary>
    IEnumerable<(string Name, object Value)> Info { get; }

    /// <summary>A replica's reply to ROLE.</summary>
    RespValue Role { get; }

    /// <summary>Makes this server a replica.</summary>
    /// <param name="master">The master.</param>
    /// <param name="failover">If given, PSYNC asks the master to take over. Gets null once it has, or else the problem.</param>
    void Follow(HostAndPort master, Action<string?>? failover = null);

    /// <summary>Makes this server a master.</summary>
    void Promote();
}
