using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Transport;

/// <summary>
/// Receives events from the peer transport. The events are raised during <see cref="IPeers.Ready"/> and <see cref="IPeers.Advance"/>.
/// </summary>
internal interface IPeerEvents
{
    /// <summary>Called when a message for this node arrives from an authenticated peer.</summary>
    void OnMessage(RaftMessage message);

    /// <summary>Called when log entries or snapshot chunks that were sent to a peer may have been lost.</summary>
    void OnUnreachable(ulong id);

    /// <summary>Called when a peer's host refuses connections, which indicates that the peer's process has exited.</summary>
    void OnExited(ulong id);
}
