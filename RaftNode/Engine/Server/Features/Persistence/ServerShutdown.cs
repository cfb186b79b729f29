using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Ends the server in order: by SHUTDOWN or by a signal.</summary>
/// <param name="server">The server to end.</param>
/// <param name="saver">Saves the data.</param>
/// <param name="log">The append-only log; while it is being begun it is of no use, since its first base is not whole.</param>
internal sealed class ServerShutdown(ServerContext server, Saver saver, AppendOnlyLog log)
{
    private (bool? Saves, bool IsForced) _postponed;

    /// <summary>The error for a client whose SHUTDOWN has not ended the server.</summary>
    public static ReadOnlySpan<byte> Failed => "ERR Errors trying to SHUTDOWN. Check logs."u8;

    /// <summary>Whether the server hands over the lead or its clients first, and ends by itself once that is done.</summary>
    public bool TryHandOver() => server.Services.Group.TryBeginEnding();

    /// <summary>Puts <see cref="TryEnd"/> off until the replicas have all writes. Returns false if there is no need.</summary>
    public bool TryAwaitReplicas(bool? saves = null, bool isForced = false)
    {
        _postponed = (saves, isForced);
        return server.State.IsDraining || server.Services.ReplicaDrain?.TryBegin() == true;
    }

    public void Tick()
    {
        if (server is { State.IsDraining: true, IsOver: false, Services.ReplicaDrain.IsOver: true })
        {
            TryEnd(_postponed.Saves, _postponed.IsForced);
        }
    }

    /// <summary>Gives up a shutdown that waits for replicas. Returns false if there is none.</summary>
    public bool TryAbort()
    {
        if (!server.State.IsDraining)
        {
            return false;
        }

        server.Services.ReplicaDrain!.Abort();
        foreach (var session in server.Sessions.All.Where(static session => session.Blocked?.Command.Name == "shutdown").ToArray())
        {
            server.Blocked.Unblock(session, Failed);
        }

        return true;
    }

    /// <summary>Saves the data and ends.</summary>
    /// <param name="saves">Whether to save; null to save if there are rules when to.</param>
    /// <param name="isForced">Whether to end though the data could not be saved, or not be logged yet.</param>
    /// <returns>False when the server goes on, since data would be lost.</returns>
    public bool TryEnd(bool? saves = null, bool isForced = false)
    {
        server.Log.ShuttingDown();
        if (!TryKeepData(saves, isForced))
        {
            TryAbort();
            return false;
        }

        server.Services.ReplicaDrain?.LogLagging();
        server.Log.Bye();
        server.IsOver = true;
        return true;
    }

    private bool TryKeepData(bool? saves, bool isForced)
    {
        if (log.IsBeginning)
        {
            // A replica gets its data from the master again.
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
