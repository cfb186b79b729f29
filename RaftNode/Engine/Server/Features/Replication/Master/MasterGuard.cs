using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Rejects writes when there are too few replicas (<c>min-replicas-to-write</c>), and pauses writes while replicas catch up for a failover
/// or shutdown.
/// </summary>
internal sealed class MasterGuard(
    StoreState state, ClientHolds holds, ReplicationHistory history, MasterSettings settings, ReplicaFeed feed) : Guard
{
    private readonly HashSet<Session> _held = [];

    /// <summary>
    /// Gets the number of replicas that count toward <c>min-replicas-to-write</c>. The count is only updated between commands, so a script
    /// can't be rejected halfway through.
    /// </summary>
    public int GoodReplicas { get; private set; }

    /// <summary>Updates the guard from the current settings, server state and replicas.</summary>
    public void Update()
    {
        IsEnabled = settings.NeedsReplicas || state.AwaitsReplicas;
        CountReplicas();
        if (!state.AwaitsReplicas)
        {
            ResumeWrites();
        }
    }

    public void CountReplicas()
    {
        GoodReplicas = 0;
        foreach (var replica in feed.Replicas)
        {
            GoodReplicas += replica.IsOnline && (long)replica.IdleTime.TotalSeconds <= settings.MaxLagSeconds ? 1 : 0;
        }
    }

    public override string? Check(Session session, Command command, in RespRequest request) =>
        settings.NeedsReplicas ? CheckMinReplicas(session, Transaction.GetFlags(session, command)) : null;

    public override string? CheckScript(Session session, CommandFlags flags) =>
        settings.NeedsReplicas ? CheckMinReplicas(session, flags) : null;

    public override bool ShouldDelay(Session session, Command command, in RespRequest request) =>
        state.AwaitsReplicas && CommandUse.MayChangeData(Transaction.GetFlags(session, command));

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Paused);
        _held.Add(session);
    }

    public void Forget(Session session) => _held.Remove(session);

    private void ResumeWrites()
    {
        foreach (var session in _held)
        {
            session.ActiveAt = state.Now;
            holds.Release(session, Hold.Paused);
        }

        _held.Clear();
    }

    private string? CheckMinReplicas(Session session, CommandFlags flags) =>
        GoodReplicas < settings.MinReplicas && flags.Has(CommandFlags.Write) && !history.IsRelaying && !session.IsReplay
            ? "NOREPLICAS Not enough good replicas to write."
            : null;
}
