using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Wal;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Persistence;

/// <summary>
/// Data that a server has left in the folder which was a member of a Raft group where this one is not, or the other way round. To begin
/// with nothing beside it would look as if it were lost, so the start is refused.
/// </summary>
internal sealed class FormerData(
    ServerConfiguration configuration, IReadOnlyList<Keyspace> databases, StoreState state, Saver saver, AppendOnlyLog log)
{
    private bool IsOfMember => File.Exists(Path.Combine(configuration.Snapshots.Folder, configuration.Group.FolderName, IdentityFile.Name));

    private bool IsEmpty => databases.All(database => database.Count == 0) && state.Libraries.All.Count == 0;

    /// <summary>Refuses to serve without a group where nothing was loaded and a member's data is there.</summary>
    /// <exception cref="ConfigurationException">Such data exists.</exception>
    public void CheckAlone()
    {
        if (IsEmpty && IsOfMember)
        {
            throw new ConfigurationException(
                $"{configuration.Snapshots.Folder} has the data of a member of a Raft group, "
                + $"in the folder {configuration.Group.FolderName}, and raft.enabled is no. "
                + "Start the server with --raft.enabled yes to go on as that member, or with another folder (--dir)");
        }
    }

    /// <summary>Refuses to be a new member of a group, which begins without data, where data of a server without one is there.</summary>
    /// <exception cref="ConfigurationException">Such data exists.</exception>
    /// <exception cref="IOException">The existing data cannot be read.</exception>
    public void CheckNewMember()
    {
        if (IsOfMember || !(log.IsThere || HasSnapshot()))
        {
            return;
        }

        throw new ConfigurationException(
            $"{configuration.Snapshots.Folder} has the data of a server that was in no Raft group "
            + $"({(log.IsThere ? configuration.Aof.FileName : configuration.Snapshots.FileName)}), "
            + "and a new member of a group begins without any. Start the server with another folder (--dir); "
            + "docs/reference/raftnode.md says how the data comes into the group");
    }

    /// <summary>An empty snapshot does not count as data: an unused server leaves one.</summary>
    private bool HasSnapshot()
    {
        try
        {
            saver.Load();
            return !IsEmpty;
        }
        catch (RdbException)
        {
            // It is of another server, and has something that this one does not know.
            return true;
        }
    }
}
