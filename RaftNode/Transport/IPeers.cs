using RaftNode.Network;
using RaftNode.Raft.Membership;
using RaftNode.Raft.Messages;
using RaftNode.Transport.Statistics;

namespace RaftNode.Transport;

/// <summary>The way to the other members, as the event loop has it: nothing waits, and everything may be lost.</summary>
internal interface IPeers : IDisposable
{
    /// <summary>The next time at which something is to be done by the clock; null for never.</summary>
    TimeSpan? NextDeadline { get; }

    /// <summary>Statistics of each.</summary>
    IReadOnlyList<PeerStatistics> Statistics { get; }

    /// <summary>The oldest version of the protocol that is spoken with a member, or was when it was met last; the newest where all speak that.</summary>
    int OldestVersion { get; }

    /// <summary>Why this member speaks with none of the others, where trying again mends nothing; null where it may.</summary>
    string? Exclusion { get; }

    /// <summary>Whether messages can be sent to a member now.</summary>
    bool IsConnected(ulong id);

    /// <summary>Says who the members are, and whether they are the latest, so that nobody else is one.</summary>
    void SetMembers(MemberSet members, bool areLatest);

    /// <summary>Looks for a member at another address, too.</summary>
    void MayBeAt(ulong id, HostAndPort address);

    /// <summary>Has a message sent.</summary>
    void Send(RaftMessage message);

    /// <summary>Serves a connection that is ready.</summary>
    void Ready(int token, Readiness readiness, TimeSpan now);

    /// <summary>Does what is to be done by the clock.</summary>
    void Advance(TimeSpan now);

    /// <summary>Sends what waits.</summary>
    void Flush(TimeSpan now);
}
