using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Blocking;

/// <summary>A client that waits.</summary>
internal sealed class BlockedClient(Session session, BlockedRequest request, long number)
{
    public Session Session { get; } = session;

    /// <summary>The request that made the client wait.</summary>
    public BlockedRequest Request { get; } = request;

    /// <summary>The client's number in the order of arrival: an earlier client has a smaller one.</summary>
    public long Number { get; } = number;

    /// <summary>The client's places in the lines for its keys.</summary>
    public List<(WaitingLine Line, LinkedListNode<BlockedClient> Place)> Places { get; } = [];
}
