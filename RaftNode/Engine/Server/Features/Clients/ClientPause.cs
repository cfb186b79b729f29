using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Clients;

/// <summary>
/// Holds up the commands of all clients, or those that change data, for a while. The data stays as it is meanwhile: keys whose time is over
/// are not removed either. https://redis.io/docs/latest/commands/client-pause/
/// </summary>
internal sealed class ClientPause : Guard
{
    private readonly StoreState _state;
    private readonly ClientHolds _holds;
    private readonly List<Session> _held = [];
    private bool _holdsAll;

    public ClientPause(StoreState state, ClientHolds holds)
    {
        _state = state;
        _holds = holds;
        Alarm = new Alarm(End);
    }

    /// <summary>Ends it when its time is over.</summary>
    public Alarm Alarm { get; }

    /// <summary>Begins a pause, or makes the one that there is longer or stricter.</summary>
    /// <param name="endsAt">The time at which it ends, in milliseconds of Unix time.</param>
    /// <param name="holdsAll">Whether commands wait too that change no data.</param>
    public void Begin(long endsAt, bool holdsAll)
    {
        Alarm.At = Math.Max(Alarm.At ?? endsAt, endsAt);
        _holdsAll |= holdsAll;
        _state.IsPaused = IsOn = true;
    }

    public void End()
    {
        Alarm.At = null;
        _holdsAll = _state.IsPaused = IsOn = false;
        foreach (var session in _held)
        {
            // It was not idle: its command is still to be executed.
            session.ActiveAt = _state.Now;
            _holds.Release(session, Hold.Paused);
        }

        _held.Clear();
    }

    public override bool Delays(Session session, Command command, in RespRequest request) =>
        session is { IsMonitor: false, IsReplica: false }
        && (_holdsAll || (CommandUse.MayChangeData(Transaction.FlagsOf(session, command)) && !command.Flags.Has(CommandFlags.ChangesRole)));

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Paused);
        _held.Add(session);
    }

    public void Forget(Session session)
    {
        if (session.Holds.HasFlag(Hold.Paused))
        {
            _held.Remove(session);
        }
    }
}
