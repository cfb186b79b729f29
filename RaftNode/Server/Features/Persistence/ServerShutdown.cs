using RaftNode.Observability;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;

namespace RaftNode.Server.Features.Persistence;

/// <summary>Ends the server in order: by SHUTDOWN or by a signal.</summary>
/// <param name="server">The server to end.</param>
/// <param name="saver">Saves the data.</param>
/// <param name="log">The append-only log; while it is being begun it is of no use, since its first base is not whole.</param>
internal sealed class ServerShutdown(ServerContext server, Saver saver, AppendOnlyLog log)
{
    /// <summary>Whether the server hands over the lead or its clients first, and ends by itself once that is done.</summary>
    public bool TryHandOver() => server.Replication.TryBeginEnding();

    /// <summary>Saves the data and ends.</summary>
    /// <param name="saves">Whether to save; null to save if there are rules when to.</param>
    /// <param name="isForced">Whether to end though the data could not be saved, or not be logged yet.</param>
    /// <returns>False when the server goes on, since data would be lost.</returns>
    public bool TryEnd(bool? saves = null, bool isForced = false)
    {
        server.Log.ShuttingDown();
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

        server.Log.Bye();
        server.IsOver = true;
        return true;
    }

    private bool TrySave()
    {
        server.Log.SavingAtTheEnd();
        return saver.TrySave();
    }
}
