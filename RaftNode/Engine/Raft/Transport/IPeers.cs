using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Transport;

/// <summary>
/// The connections to the other members. No call blocks, and any message may be lost. A round calls <see cref="Ready"/>,
/// <see cref="Advance"/>, <see cref="Send"/> and <see cref="Flush"/>, with times of one monotonic clock.
/// </summary>
internal interface IPeers : IDisposable
{
    /// <summary>The time at which <see cref="Advance"/> is due; null for never.</summary>
    TimeSpan? NextDeadline { get; }

    IReadOnlyList<PeerStatistics> Statistics { get; }

    /// <summary>The oldest protocol version among the members' last handshakes.</summary>
    int OldestVersion { get; }

    /// <summary>Whether every member has completed a handshake since this node started.</summary>
    bool AreAllVersionsKnown => true;

    /// <summary>The lasting reason why this member is connected to no other one, or null.</summary>
    string? Exclusion { get; }

    /// <summary>Refuses handshakes of older protocol versions from now on.</summary>
    void RequireVersion(int version);

    bool IsConnected(ulong id);

    /// <summary>Returns the ports for clients that a member has told last.</summary>
    ClientPorts PortsOf(ulong id) => default;

    /// <summary>
    /// Sets the members. Strangers are refused only if these are the latest: a member that lags may not know the leader yet. Former members
    /// get a moment to take their last messages.
    /// </summary>
    void SetMembers(MemberSet members, bool areLatest);

    /// <summary>Dials a member at a second address too, in turns, since it may have moved.</summary>
    void MayBeAt(ulong id, HostAndPort address);

    /// <summary>Queues a message for the next <see cref="Flush"/>. A message to an unknown member is dropped.</summary>
    void Send(RaftMessage message);

    void Ready(int token, Readiness readiness, TimeSpan now);

    /// <summary>Handles timeouts. It follows <see cref="Ready"/>, so that a member with unread bytes does not count as silent.</summary>
    void Advance(TimeSpan now);

    void Flush(TimeSpan now);
}
