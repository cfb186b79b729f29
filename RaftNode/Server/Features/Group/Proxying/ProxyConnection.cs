using System.Net;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Raft.Membership;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Group.Proxying;

/// <summary>A follower's connection to the leader for one client, with that client's protocol, database and watched keys.</summary>
internal sealed class ProxyConnection(Session session, Member leader, Func<RespWriter> writer, Action<RespWriter, ReadOnlySpan<byte>> fail)
{
    public Session Session { get; } = session;

    /// <summary>The user for which the leader executes the requests.</summary>
    public string User { get; } = session.User.Name;

    public Member Leader { get; } = leader;

    public ProxyExchange Exchange { get; } = new(writer, fail, isLast: GroupSession.Of(session).Forwarding == Forwarding.Once);

    /// <summary>The leader's address for this kind of connection.</summary>
    public required HostAndPort Address { get; init; }

    /// <summary>The certificates; null for clear text.</summary>
    public required TlsContext? Tls { get; init; }

    /// <summary>The addresses of the leader's name, as soon as they are known.</summary>
    public required Task<IPAddress[]> Addresses { get; init; }

    /// <summary>Its socket; null before there is an address, and after the end.</summary>
    public INetworkSocket? Socket { get; set; }

    public bool IsConnected { get; set; }

    /// <summary>The reason why the leader cannot be reached, or null. The client's waiting request gets it as its error.</summary>
    public string? Problem { get; set; }

    /// <summary>Whether no reply is awaited.</summary>
    public bool IsQuiet => Problem is not null || (IsConnected && Exchange.OwedCount == 0);

    /// <summary>Whether the leader watches keys for the client.</summary>
    public bool Watches { get; set; }

    /// <summary>The time since which the next answer is waited for, in milliseconds of Unix time.</summary>
    public long WaitsSince { get; set; }

    /// <summary>The client's next request waits until no more replies than this are owed; null when it does not wait for that.</summary>
    public int? ResumesAt { get; set; }

    public Readiness Watched { get; set; } = Readiness.Read;

    /// <summary>Whether the system takes no more bytes now.</summary>
    public bool IsBlocked { get; set; }

    /// <summary>Whether receiving pauses, because the client does not read its replies.</summary>
    public bool Rests { get; set; }

    public bool LeadsTo(Member? member) => member?.Id == Leader.Id && member.Client == Leader.Client;

    /// <summary>Holds the client's next request until at most so many replies are owed.</summary>
    public void HoldClient(int untilOwed)
    {
        ResumesAt = untilOwed;
        ClientHolds.Hold(Session, Hold.Group);
    }
}
