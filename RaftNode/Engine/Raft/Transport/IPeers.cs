using RaftNode.Network;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Transport;

/// <summary>Provides nonblocking, best-effort message delivery to the other nodes in the Raft group.</summary>
/// <remarks>
/// Each event loop iteration calls <see cref="Ready"/>, <see cref="Advance"/>, <see cref="Send"/> and <see cref="Flush"/>. All times must
/// come from the same monotonic clock.
/// </remarks>
internal interface IPeers : IDisposable
{
    /// <summary>Gets the time by which <see cref="Advance"/> must next be called, or null if no timer is pending.</summary>
    TimeSpan? NextDeadline { get; }

    IReadOnlyList<PeerStatistics> Statistics { get; }

    /// <summary>
    /// Gets the permanent handshake error that keeps this node from connecting to its peers, or null if it has a connection or there is no
    /// such error.
    /// </summary>
    string? PermanentError { get; }

    bool IsConnected(ulong id);

    /// <summary>Returns the client ports that a peer most recently announced.</summary>
    ClientPorts GetPorts(ulong id) => default;

    /// <summary>
    /// Updates the group membership. Connections to removed nodes stay open briefly so that their last messages can be delivered.
    /// </summary>
    /// <remarks>
    /// Unknown nodes are rejected only if the membership is known to be current, because a lagging node may not know the leader yet.
    /// </remarks>
    void SetMembers(MemberSet members, bool areLatest);

    /// <summary>
    /// Adds an alternate address for a peer that may have moved. Connection attempts alternate between the two addresses.
    /// </summary>
    void AddAlternateAddress(ulong id, HostAndPort address);

    /// <summary>Queues a message for the next <see cref="Flush"/>. Messages to unknown nodes are dropped.</summary>
    void Send(RaftMessage message);

    void Ready(int token, Readiness readiness, TimeSpan now);

    /// <summary>
    /// Handles timeouts. Call this method after <see cref="Ready"/> so that a peer with unread data isn't considered unresponsive.
    /// </summary>
    void Advance(TimeSpan now);

    void Flush(TimeSpan now);
}
