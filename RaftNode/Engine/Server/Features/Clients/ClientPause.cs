using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Clients;

/// <summary>
/// Implements CLIENT PAUSE, which temporarily suspends all commands or only write commands. The dataset doesn't change during a pause, so
/// expired keys aren't deleted either. See https://redis.io/docs/latest/commands/client-pause/
/// </summary>
internal sealed class ClientPause : Guard
{
    private readonly StoreState _state;
    private readonly ClientHolds _holds;
    private readonly List<Session> _paused = [];
    private bool _pausesAll;

    public ClientPause(StoreState state, ClientHolds holds)
    {
        _state = state;
        _holds = holds;
        Alarm = new Alarm(End);
    }

    /// <summary>Gets the timer that ends the pause when its timeout expires.</summary>
    public Alarm Alarm { get; }

    /// <summary>Starts a pause. If a pause is already active, the later end time and the stricter mode apply.</summary>
    /// <param name="endsAt">The time at which the pause ends, in Unix milliseconds.</param>
    /// <param name="pausesAll">Whether to pause all commands instead of only write commands.</param>
    public void Begin(long endsAt, bool pausesAll)
    {
        Alarm.DueAt = Math.Max(Alarm.DueAt ?? endsAt, endsAt);
        _pausesAll |= pausesAll;
        _state.IsPaused = IsEnabled = true;
    }

    public void End()
    {
        Alarm.DueAt = null;
        _pausesAll = _state.IsPaused = IsEnabled = false;
        foreach (var session in _paused)
        {
            // Reset the idle time. The client wasn't idle during the pause because it had a command waiting to run.
            session.ActiveAt = _state.Now;
            _holds.Release(session, Hold.Paused);
        }

        _paused.Clear();
    }

    public override bool ShouldDelay(Session session, Command command, in RespRequest request) =>
        session is { IsMonitor: false, IsReplica: false }
        && (_pausesAll
            || (CommandUse.MayChangeData(Transaction.GetFlags(session, command)) && !command.Flags.Has(CommandFlags.ChangesRole)));

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Paused);
        _paused.Add(session);
    }

    public void Forget(Session session)
    {
        if (session.Holds.HasFlag(Hold.Paused))
        {
            _paused.Remove(session);
        }
    }
}
