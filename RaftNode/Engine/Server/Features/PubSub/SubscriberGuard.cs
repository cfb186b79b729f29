using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.PubSub;

/// <summary>Refuses all but a few commands to subscribers that use RESP2, which cannot tell messages from replies.</summary>
internal sealed class SubscriberGuard : Guard
{
    /// <summary>The number of subscriptions.</summary>
    public int Count
    {
        get;
        set
        {
            field = value;
            IsOn = value > 0;
        }
    }

    public override string? ProblemOf(Session session, Command command, in RespRequest request) =>
        session.SubscriptionCount > 0 && session.Version == RespVersion.Resp2 && !command.Flags.Has(CommandFlags.WhileSubscribed)
            ? Errors.OnlySubscriptions(command.Name)
            : null;
}
