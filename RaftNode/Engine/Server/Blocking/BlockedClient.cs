using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Blocking;

/// <summary>Represents a client that is waiting in a blocking command such as BLPOP.</summary>
internal sealed class BlockedClient(Session session, BlockedRequest request, long sequence)
{
    public Session Session { get; } = session;

    /// <summary>Gets the request that blocked the client.</summary>
    public BlockedRequest Request { get; } = request;

    /// <summary>Gets the client's sequence number. Clients that blocked earlier have lower numbers.</summary>
    public long Sequence { get; } = sequence;

    /// <summary>Gets the client's position in the wait queue of each key that it is blocked on.</summary>
    public List<(WaitQueue Line, LinkedListNode<BlockedClient> Place)> QueueNodes { get; } = [];
}
