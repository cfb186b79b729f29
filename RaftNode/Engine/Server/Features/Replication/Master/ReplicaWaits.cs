using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Implements WAIT and WAITAOF on a standalone server. Both commands wait for all writes made before the command.</summary>
internal sealed class ReplicaWaits(ServerContext server, ReplicationHistory history, ReplicaFeed feed)
{
    private readonly List<Waiting> _waiting = [];
    private bool _needsAcknowledgements;

    public IEnumerable<Command> Definitions => [ReplicationDefinitions.Wait(Wait), WaitAofRequest.Define(WaitAof)];

    private long ChangedOffset => feed.IsRecording ? feed.Recorder.ChangedOffset : 0;

    /// <summary>
    /// Unblocks the clients whose wait is satisfied, and sends at most one REPLCONF GETACK for all clients that blocked in this event loop
    /// iteration.
    /// </summary>
    public void EndIteration()
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        _waiting.RemoveAll(TryUnblock);
        if (_needsAcknowledgements && feed.CanPing)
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

        var offset = ChangedOffset;
        Await(context, deadline, () => Count() >= wanted, reply => reply.WriteInteger(Count()));

        int Count() => feed.Replicas.Count(replica => replica.IsOnline && replica.Acknowledged >= offset);
    }

    private void WaitAof(CommandContext context, WaitAofRequest request)
    {
        if (history.IsRelaying)
        {
            context.Fail("ERR WAITAOF cannot be used with replica instances: send it to the master"u8);
            return;
        }

        if (request.NeedsLocal && !server.Services.Storage.Log.IsEnabled)
        {
            context.Fail("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled."u8);
            return;
        }

        var (offset, appended) = (ChangedOffset, server.Services.Storage.Log.Appended);
        Await(context, request.Deadline, () => request.IsMetBy(Synced()), reply => WaitAofRequest.Reply(reply, Synced()));

        (bool Local, int Replicas) Synced() =>
            (server.Services.Storage.Log.Synced >= appended, feed.Replicas.Count(replica => replica.IsOnline && replica.Synced >= offset));
    }

    private void Await(CommandContext context, long deadline, Func<bool> isDone, Action<RespWriter> writeReply)
    {
        if (isDone() || !context.MayBlock)
        {
            writeReply(context.Reply);
            return;
        }

        var session = (Session)context.Client;
        context.Block(deadline, writeReply);
        _waiting.Add(new Waiting(session, session.Blocked!, isDone));
        _needsAcknowledgements = true;
    }

    private bool TryUnblock(Waiting wait) => !ReferenceEquals(wait.Session.Blocked, wait.Request)
        || (wait.IsDone() && server.Blocked.TryUnblock(wait.Session, withError: false));

    private readonly record struct Waiting(Session Session, BlockedRequest Request, Func<bool> IsDone);
}
