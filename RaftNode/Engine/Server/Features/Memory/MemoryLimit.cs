using RaftNode.Commands;
using RaftNode.Server.Requests;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Enforces <c>maxmemory</c> by evicting keys before a command runs and rejecting commands that need more memory. Also delays writes while
/// memory is being freed too slowly.
/// </summary>
internal sealed class MemoryLimit(ServerContext server, KeyEviction eviction) : Guard
{
    /// <summary>
    /// The distance from the safe memory limit, in bytes, at which this guard is enabled. It is more than the server can allocate between
    /// two ticks.
    /// </summary>
    private const long SafeDistanceBytes = 1L << 30;

    private readonly List<Session> _delayed = [];

    /// <summary>
    /// Gets whether writes are outpacing a running snapshot, or are outpacing eviction while the container is close to its memory limit.
    /// </summary>
    private bool IsOutpaced => server.Budget.IsExceededBy(server.Snapshots)
        || (eviction.Alarm.DueAt is not null && server.Budget.Fragmentation is { IsNearLimit: true });

    /// <summary>
    /// Applies the current memory budget. If <c>maxmemory</c> isn't set, this guard stays disabled until usage approaches the system's
    /// memory limit.
    /// </summary>
    public void Update()
    {
        if (IsEnabled && server.Budget.Fragmentation?.Update(Environment.WorkingSet, server.Memory.Bytes) == true)
        {
            eviction.Schedule();
        }

        server.Configuration.Raft.BufferBytes = server.Budget.BufferBytes;
        server.Tracking.Table.MaxBytes = server.Budget.TrackingBytes;
        IsEnabled = server.Settings.MaxMemory > 0 || server.Memory.Bytes > server.Budget.SafeBytes - SafeDistanceBytes;
        server.Memory.IsOverLimit &= IsEnabled;
    }

    public override void Prepare()
    {
        // Don't evict keys in the middle of a script. The commands that it calls use the out-of-memory state from when it started.
        if (!(eviction.IsEnabled && server.Propagation.IsOpen))
        {
            server.Memory.IsOverLimit = !eviction.TryFreeMemory();
        }
    }

    public override string? Check(Session session, Command command, in RespRequest request) =>
        server.Memory is { IsOverLimit: true, MayExceedLimit: false }
        && NeedsMemory(session, command) && server.Services.Dispatcher.Route != Route.Leader
            ? Errors.OutOfMemory
            : null;

    public override bool ShouldDelay(Session session, Command command, in RespRequest request) =>
        IsOutpaced && server.Services.Dispatcher.Route != Route.Leader
        && CommandUse.MayChangeData(Transaction.GetFlags(session, command)) && !command.Flags.Has(CommandFlags.Admin);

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

    /// <summary>
    /// Returns whether a command may allocate memory. Inside a transaction, this includes every command that doesn't end the transaction,
    /// because queuing a command also allocates.
    /// </summary>
    private static bool NeedsMemory(Session session, Command command) =>
        Transaction.GetFlags(session, command).Has(CommandFlags.DenyOutOfMemory)
        || (session.Transaction is not null && !Transaction.IsEndedBy(command));
}
