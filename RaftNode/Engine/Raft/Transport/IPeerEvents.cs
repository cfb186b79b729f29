using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Transport;

/// <summary>The events of the transport, raised within <see cref="IPeers.Ready"/> and <see cref="IPeers.Advance"/>.</summary>
internal interface IPeerEvents
{
    /// <summary>A message for this member has arrived from an authenticated sender.</summary>
    void Received(RaftMessage message);

    /// <summary>Entries or parts of a snapshot that were sent to this member are lost.</summary>
    void Unreachable(ulong id);

    /// <summary>A member's process has ended: its machine refuses connections.</summary>
    void Gone(ulong id);
}
