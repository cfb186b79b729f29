using System.Net;
using RaftNode.Network;
using RaftNode.Raft.Membership;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Proxying;

/// <summary>The connection of a follower with the leader for one client. It has the client's state there: protocol, database, watched keys.</summary>
/// <param name="session">The client.</param>
/// <param name="leader">With whom.</param>
/// <param name="writer">Returns the writer for the client.</param>
/// <param name="fail">Writes an error of this server there.</param>
internal sealed class ProxyConnection(Session session, Member leader, Func<RespWriter> writer, Action<RespWriter, ReadOnlySpan<byte>> fail)
{
    public Session Session { get; } = session;

    public Member Leader { get; } = leader;

    public ProxyExchange Exchange { get; } = new(writer, fail, isLast: GroupSession.Of(session).Forwarding == Forwarding.Once);

    /// <summary>The addresses of the leader's name, as soon as they are known.</summary>
    public required Task<IPAddress[]> Addresses { get; init; }

    /// <summary>Its socket; null before there is an address, and after the end.</summary>
    public INetworkSocket? Socket { get; set; }

    /// <summary>Whether the system has connected it.</summary>
    public bool IsConnected { get; set; }

    /// <summary>Why the leader cannot be asked, or null. The client is told when it is the turn of what it has asked for.</summary>
    public string? Problem { get; set; }

    /// <summary>Whether nothing is under way on it.</summary>
    public bool IsQuiet => Problem is not null || (IsConnected && Exchange.OwedCount == 0);

    /// <summary>Whether the leader watches keys for the client.</summary>
    public bool Watches { get; set; }

    /// <summary>The time since which the next answer is waited for, in milliseconds of Unix time.</summary>
    public long WaitsSince { get; set; }

    /// <summary>The client's next request waits until no more replies than this are owed; null when it does not wait for that.</summary>
    public int? ResumesAt { get; set; }

    /// <summary>The operations for which the poller watches the socket.</summary>
    public Readiness Watched { get; set; } = Readiness.Read;

    /// <summary>Whether the system takes no more bytes now.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>Whether nothing is received, since the client does not take what is there already.</summary>
    public bool Rests { get; set; }

    public bool LeadsTo(Member? member) => member?.Id == Leader.Id && member.Client == Leader.Client;

    /// <summary>Holds the client's next request until at most so many replies are owed.</summary>
    public void HoldClient(int untilOwed)
    {
        ResumesAt = untilOwed;
        ClientHolds.Hold(Session, Hold.Group);
    }
}
