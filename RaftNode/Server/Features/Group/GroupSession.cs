using RaftNode.Server.Features.Group.Proxying;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Group;

/// <summary>The state of a client in a group: who answers its reads, and what the leader is asked for it.</summary>
internal sealed class GroupSession
{
    /// <summary>With <see cref="ReadMode.Stale"/>, how long ago who answers may have heard of the leader.</summary>
    public TimeSpan MaxStaleness { get; set; }

    /// <summary>Which of its reads a follower may answer.</summary>
    public (long ReceivedBytes, long Index) ConfirmedReads { get; set; }

    /// <summary>Whether the leader was asked about its next command and has not confirmed that this may be read of a follower's data.</summary>
    public bool IsReadRefused { get; set; }

    /// <summary>Its connection with the leader, where this server forwards what it asks; null while there is none.</summary>
    public ProxyConnection? Proxy { get; set; }

    /// <summary>Whether its requests are forwarded where another server leads.</summary>
    public Forwarding Forwarding { get; set; }

    /// <summary>
    /// The time since which it is told to ask the next leader, in milliseconds of Unix time: 0 while this one serves it, null where this one never did.
    /// </summary>
    public long? RedirectedAt { get; set; }

    public static GroupSession Of(Session session) => session.Kept<GroupSession>();
}
