using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;

namespace RaftNode.Raft.Host;

/// <summary>Keeps the transport's events until the round ends: a message must not depose a leader between two commands.</summary>
internal sealed class PeerInbox : IPeerEvents
{
    private readonly Queue<RaftMessage> _received = new();
    private readonly Queue<ulong> _unreachable = new();
    private readonly Queue<ulong> _gone = new();

    /// <summary>The members that RAFT.DEBUG CUTOFF has cut off. Messages from and to them are dropped.</summary>
    public HashSet<ulong> CutOff { get; set; } = [];

    public void Received(RaftMessage message)
    {
        if (!CutOff.Contains(message.From))
        {
            _received.Enqueue(message);
        }
    }

    public void Unreachable(ulong id) => _unreachable.Enqueue(id);

    public void Gone(ulong id) => _gone.Enqueue(id);

    public void Deliver(RaftMember core, TimeSpan now)
    {
        while (_received.TryDequeue(out var message))
        {
            core.Receive(message, now);
        }

        while (_unreachable.TryDequeue(out var id))
        {
            core.Unreachable(id);
        }

        while (_gone.TryDequeue(out var id))
        {
            core.Gone(id);
        }
    }
}
