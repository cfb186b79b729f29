using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Handles an executed request. <paramref name="hidden"/> contains the positions of the arguments that must be redacted.</summary>
internal delegate void ExecutedCommand(Session session, in RespRequest request, IReadOnlyList<int> hidden);

/// <summary>Represents a feature's subscription to the commands that the server executes.</summary>
internal sealed class CommandObserver
{
    /// <summary>
    /// Gets or sets the callback that is invoked for the commands that MONITOR reports, or null if the feature isn't listening.
    /// </summary>
    public ExecutedCommand? Executed { get; set; }
}
