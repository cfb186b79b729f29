using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Wal;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Persistence.AppendOnly;
using RaftNode.Server.Features.Persistence.Snapshots;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Persistence;

/// <summary>
/// Detects data that was written in a different mode: Raft data when starting standalone, or standalone data when starting as a new Raft
/// node. Startup fails in these cases because starting with an empty dataset would look like data loss.
/// </summary>
internal sealed class StorageModeCheck(
    ServerConfiguration configuration, IReadOnlyList<Keyspace> databases, StoreState state, Saver saver, AppendOnlyLog log)
{
    private bool HasRaftData =>
        File.Exists(Path.Combine(configuration.Snapshots.DirectoryPath, configuration.Raft.DirectoryName, IdentityFile.Name));

    private bool IsEmpty => databases.All(database => database.Count == 0) && state.Libraries.All.Count == 0;

    /// <summary>
    /// Prevents a standalone server from starting if it loaded no data and its directory contains the data of a Raft node.
    /// </summary>
    /// <exception cref="ConfigurationException">The directory contains the data of a Raft node.</exception>
    public void CheckStandalone()
    {
        if (IsEmpty && HasRaftData)
        {
            throw new ConfigurationException(
                $"{configuration.Snapshots.DirectoryPath} contains the data of a Raft node "
                + $"in the {configuration.Raft.DirectoryName} subdirectory, but raft.enabled is no. "
                + "Start the server with --raft.enabled yes to resume as that node, or use a different directory (--dir)");
        }
    }

    /// <summary>
    /// Prevents a new Raft node, which starts empty, from starting in a directory that contains the data of a standalone server.
    /// </summary>
    /// <exception cref="ConfigurationException">The directory contains the data of a standalone server.</exception>
    /// <exception cref="IOException">The existing data can't be read.</exception>
    public void CheckNewNode()
    {
        if (HasRaftData || !(log.Exists || HasSnapshot()))
        {
            return;
        }

        throw new ConfigurationException(
            $"{configuration.Snapshots.DirectoryPath} contains the data of a standalone server "
            + $"({(log.Exists ? configuration.Aof.FileName : configuration.Snapshots.FileName)}), "
            + "but a new Raft node must start empty. Use a different directory (--dir). "
            + "To import the data into the Raft group, see docs/reference/raftnode.md");
    }

    /// <summary>
    /// Returns whether an RDB file with data exists. An empty snapshot is ignored because even an unused server saves one.
    /// </summary>
    private bool HasSnapshot()
    {
        try
        {
            saver.Load();
            return !IsEmpty;
        }
        catch (RdbException)
        {
            // Assume that the file contains data. It may have been written by another server that uses unsupported features.
            return true;
        }
    }
}
