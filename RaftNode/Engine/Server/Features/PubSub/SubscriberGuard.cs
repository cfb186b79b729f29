using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.PubSub;

/// <summary>
/// Restricts subscribed RESP2 clients to the commands that are allowed in subscribed mode, because RESP2 can't distinguish messages from
/// replies.
/// </summary>
internal sealed class SubscriberGuard : Guard
{
    /// <summary>Gets or sets the total number of subscriptions. The guard is enabled only while there is at least one.</summary>
    public int Count
    {
        get;
        set
        {
            field = value;
            IsEnabled = value > 0;
        }
    }

    public override string? Check(Session session, Command command, in RespRequest request) =>
        session.SubscriptionCount > 0 && session.Version == RespVersion.Resp2 && !command.Flags.Has(CommandFlags.WhileSubscribed)
            ? Errors.OnlySubscriptions(command.Name)
            : null;
}
