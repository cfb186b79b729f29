using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Reports an executed request, with the positions of its secret arguments.</summary>
internal delegate void ExecutedCommand(Session session, in RespRequest request, IReadOnlyList<int> hidden);

/// <summary>A feature's subscription to the commands that the server executes.</summary>
internal sealed class CommandObserver
{
    /// <summary>The callback for each executed command, or null while the feature isn't listening.</summary>
    public ExecutedCommand? Executed { get; set; }
}
