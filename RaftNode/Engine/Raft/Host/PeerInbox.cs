using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;

namespace RaftNode.Raft.Host;

/// <summary>
/// Buffers transport events until the end of the event loop iteration, so that a message can't depose the leader between two commands.
/// </summary>
internal sealed class PeerInbox : IPeerEvents
{
    private readonly Queue<RaftMessage> _received = new();
    private readonly Queue<ulong> _unreachable = new();
    private readonly Queue<ulong> _exited = new();

    /// <summary>
    /// Gets or sets the IDs of the nodes that RAFT.DEBUG CUTOFF has isolated. Messages to and from these nodes are dropped.
    /// </summary>
    public HashSet<ulong> CutOff { get; set; } = [];

    public void OnMessage(RaftMessage message)
    {
        if (!CutOff.Contains(message.From))
        {
            _received.Enqueue(message);
        }
    }

    public void OnUnreachable(ulong id) => _unreachable.Enqueue(id);

    public void OnExited(ulong id) => _exited.Enqueue(id);

    public void Deliver(RaftCore core, TimeSpan now)
    {
        while (_received.TryDequeue(out var message))
        {
            core.Receive(message, now);
        }

        while (_unreachable.TryDequeue(out var id))
        {
            core.ReportUnreachable(id);
        }

        while (_exited.TryDequeue(out var id))
        {
            core.ReportExited(id);
        }
    }
}
