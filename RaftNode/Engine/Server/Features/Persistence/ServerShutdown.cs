using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Shuts the server down gracefully in response to the SHUTDOWN command or a signal.</summary>
/// <param name="server">The server to shut down.</param>
/// <param name="saver">The component that saves the final RDB snapshot.</param>
/// <param name="log">The append-only file, which isn't usable until its initial base file is complete.</param>
internal sealed class ServerShutdown(ServerContext server, Saver saver, AppendOnlyLog log)
{
    private (bool? Saves, bool IsForced) _deferred;

    /// <summary>Gets the error reply for a SHUTDOWN command that failed or was aborted.</summary>
    public static ReadOnlySpan<byte> FailedError => "ERR Errors trying to SHUTDOWN. Check logs."u8;

    /// <summary>
    /// Starts a graceful Raft shutdown, which hands off leadership or client connections first. Returns true if the server will shut down
    /// on its own when the handoff completes.
    /// </summary>
    public bool TryStartHandoff() => server.Services.Raft.TryBeginShutdown();

    /// <summary>
    /// Defers <see cref="TryShutDown"/> until the replicas have received all writes. Returns false if there is no need to wait.
    /// </summary>
    public bool TryAwaitReplicas(bool? saves = null, bool isForced = false)
    {
        _deferred = (saves, isForced);
        return server.State.IsDraining || server.Services.ReplicaDrain?.TryBegin() == true;
    }

    public void Tick()
    {
        if (server is { State.IsDraining: true, IsStopped: false, Services.ReplicaDrain.IsComplete: true })
        {
            TryShutDown(_deferred.Saves, _deferred.IsForced);
        }
    }

    /// <summary>Cancels a shutdown that is waiting for replicas. Returns false if no such shutdown is in progress.</summary>
    public bool TryAbort()
    {
        if (!server.State.IsDraining)
        {
            return false;
        }

        server.Services.ReplicaDrain!.Abort();
        foreach (var session in server.Sessions.All.Where(static session => session.Blocked?.Command.Name == "shutdown").ToArray())
        {
            server.Blocked.Unblock(session, FailedError);
        }

        return true;
    }

    /// <summary>Saves the data if required and shuts the server down.</summary>
    /// <param name="saves">Whether to save a snapshot, or null to save only if save points are configured.</param>
    /// <param name="isForced">Whether to shut down even if the save fails or the initial AOF is incomplete.</param>
    /// <returns><see langword="false"/> if the server keeps running because shutting down would lose data.</returns>
    public bool TryShutDown(bool? saves = null, bool isForced = false)
    {
        server.Log.ShuttingDown();
        if (!TryPersist(saves, isForced))
        {
            TryAbort();
            return false;
        }

        server.Services.ReplicaDrain?.LogLagging();
        server.Log.Bye();
        server.IsStopped = true;
        return true;
    }

    private bool TryPersist(bool? saves, bool isForced)
    {
        if (log.IsInitializing)
        {
            // A replica can shut down safely because it will resynchronize with its master.
            if (!isForced && !server.State.FollowsMaster)
            {
                server.Log.CannotEndWithoutLog();
                return false;
            }

            server.Log.EndsWithoutLog();
        }

        saver.Stop();
        if ((saves ?? server.Configuration.Snapshots.Rules.All.Count > 0) && !TrySave())
        {
            if (!isForced)
            {
                server.Log.CannotEnd();
                return false;
            }

            server.Log.EndsUnsaved();
        }

        return true;
    }

    private bool TrySave()
    {
        server.Log.SavingAtTheEnd();
        return saver.TrySave();
    }
}
