using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Refuses writes while too few replicas are in touch (<c>min-replicas-to-write</c>), and holds them during FAILOVER.</summary>
internal sealed class MasterGuard(ServerContext server, ReplicationHistory history, MasterSettings settings, ReplicaFeed feed) : Guard
{
    private readonly HashSet<Session> _held = [];

    /// <summary>The replicas that count for the minimum. They are counted between commands, so that no script is cut in two.</summary>
    public int GoodReplicas { get; private set; }

    /// <summary>Takes the present settings and replicas into account.</summary>
    public void Update()
    {
        IsOn = settings.NeedsReplicas || server.State.IsFailingOver;
        server.MasterRefusal = settings.NeedsReplicas ? RefusalOf : null;
        CountReplicas();
    }

    public void CountReplicas()
    {
        GoodReplicas = 0;
        foreach (var replica in feed.Replicas)
        {
            GoodReplicas += replica.IsOnline && (long)replica.Silence.TotalSeconds <= settings.MaxLagSeconds ? 1 : 0;
        }
    }

    public void PauseWrites()
    {
        server.State.IsFailingOver = true;
        Update();
    }

    public void ResumeWrites()
    {
        server.State.IsFailingOver = false;
        Update();
        foreach (var session in _held)
        {
            session.ActiveAt = server.State.Now;
            server.Holds.Release(session, Hold.Paused);
        }

        _held.Clear();
    }

    public override string? ProblemOf(Session session, Command command, in RespRequest request) =>
        settings.NeedsReplicas ? RefusalOf(session, Transaction.FlagsOf(session, command)) : null;

    public override bool Delays(Session session, Command command, in RespRequest request) =>
        server.State.IsFailingOver && CommandUse.MayChangeData(Transaction.FlagsOf(session, command));

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Paused);
        _held.Add(session);
    }

    public void Forget(Session session) => _held.Remove(session);

    private string? RefusalOf(Session session, CommandFlags flags) =>
        GoodReplicas < settings.MinReplicas && flags.Has(CommandFlags.Write) && !history.IsRelaying && !session.IsOfLog
            ? "NOREPLICAS Not enough good replicas to write."
            : null;
}
