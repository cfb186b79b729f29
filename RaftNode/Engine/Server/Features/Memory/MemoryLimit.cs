using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Evicts keys before a command runs, and rejects commands that need memory beyond <c>maxmemory</c>. Delays writes while memory is being
/// freed too slowly.
/// </summary>
internal sealed class MemoryLimit(ServerContext server, KeyEviction eviction) : Guard
{
    /// <summary>More than a server can allocate between two ticks.</summary>
    private const long SafeDistanceBytes = 1L << 30;

    private readonly List<Session> _delayed = [];

    /// <summary>Whether writes outpace a snapshot, or outpace eviction while the container is almost full.</summary>
    private bool IsOutpaced => server.Budget.IsExceededBy(server.Snapshots)
        || (eviction.Alarm.At is not null && server.Budget.Fragmentation is { IsNearLimit: true });

    /// <summary>Applies the current budget. Without <c>maxmemory</c>, commands skip this guard until the system's limit is near.</summary>
    public void Update()
    {
        if (IsOn && server.Budget.Fragmentation?.Update(Environment.WorkingSet, server.Memory.Bytes) == true)
        {
            eviction.Begin();
        }

        server.Configuration.Group.BufferBytes = server.Budget.BufferBytes;
        server.Tracking.Table.MaxBytes = server.Budget.TrackingBytes;
        IsOn = server.Settings.MaxMemory > 0 || server.Memory.Bytes > server.Budget.SafeBytes - SafeDistanceBytes;
        server.Memory.IsShort &= IsOn;
    }

    public override void Prepare()
    {
        // No key goes in the middle of a script: the commands that it calls find memory as it was when the script began.
        if (!(eviction.IsOn && server.Propagation.IsOpen))
        {
            server.Memory.IsShort = !eviction.TryMakeRoom();
        }
    }

    public override string? ProblemOf(Session session, Command command, in RespRequest request) =>
        server.Memory is { IsShort: true, MayExceedLimit: false }
        && NeedsMemory(session, command) && server.Services.Dispatcher.Route != Route.Leader
            ? Errors.OutOfMemory
            : null;

    public override bool Delays(Session session, Command command, in RespRequest request) =>
        IsOutpaced && server.Services.Dispatcher.Route != Route.Leader
        && CommandUse.MayChangeData(Transaction.FlagsOf(session, command)) && !command.Flags.Has(CommandFlags.Admin);

    public override void HoldClient(Session session)
    {
        ClientHolds.Hold(session, Hold.Paused);
        _delayed.Add(session);
    }

    /// <summary>Resumes the delayed clients once the snapshot or the eviction has caught up.</summary>
    public void ResumeClients()
    {
        if (_delayed.Count == 0 || IsOutpaced)
        {
            return;
        }

        foreach (var session in _delayed.Where(session => !session.IsClosed))
        {
            server.Holds.Release(session, Hold.Paused);
        }

        _delayed.Clear();
    }

    /// <summary>Whether a command may take memory. Queueing does, so without memory a transaction can only end.</summary>
    private static bool NeedsMemory(Session session, Command command) =>
        Transaction.FlagsOf(session, command).Has(CommandFlags.DenyOutOfMemory)
        || (session.Transaction is not null && !Transaction.IsEndedBy(command));
}
