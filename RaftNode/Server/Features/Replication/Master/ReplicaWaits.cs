using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>WAIT on a single server: counts the replicas that have acknowledged all changes before the command.</summary>
internal sealed class ReplicaWaits(BlockedClients blocked, ReplicationHistory history, ReplicaFeed feed)
{
    private readonly List<Waiting> _waiting = [];
    private bool _needsAcknowledgements;

    public Command Row => ReplicationRows.Wait(Wait);

    /// <summary>Answers the clients whose wait is over, and asks the replicas once for all clients of the round.</summary>
    public void EndRound()
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        _waiting.RemoveAll(TryAnswer);
        if (_needsAcknowledgements && feed.MayPrompt)
        {
            _needsAcknowledgements = false;
            feed.Recorder.RequestAcknowledgements();
        }
    }

    private void Wait(CommandContext context)
    {
        if (history.IsRelaying)
        {
            context.Fail("ERR WAIT cannot be used with replica instances: send it to the master"u8);
            return;
        }

        if (!context.TryReadInteger(1, out var wanted) || !BlockingTimeout.TryReadMilliseconds(context, 2, out var deadline))
        {
            return;
        }

        var (session, offset) = ((Session)context.Client, feed.IsRecording ? feed.Recorder.ChangedOffset : 0);
        if (Count(offset) >= wanted || !context.MayBlock)
        {
            context.Reply.WriteInteger(Count(offset));
            return;
        }

        context.Block(deadline, reply => reply.WriteInteger(Count(offset)));
        _waiting.Add(new Waiting(session, session.Blocked!, offset, wanted));
        _needsAcknowledgements = true;
    }

    private int Count(long offset) => feed.Replicas.Count(replica => replica.IsOnline && replica.Acknowledged >= offset);

    private bool TryAnswer(Waiting wait) => !ReferenceEquals(wait.Session.Blocked, wait.Request)
        || (Count(wait.Offset) >= wait.Wanted && blocked.TryUnblock(wait.Session, withError: false));

    private readonly record struct Waiting(Session Session, BlockedRequest Request, long Offset, long Wanted);
}
