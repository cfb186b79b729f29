using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;

namespace NodeAgent.Topologies.Cluster.Repair;

/// <summary>Removes the keys of its former shard from the files of a replica that <c>CLUSTER RESET</c> has made an empty master.</summary>
/// <remarks>
/// The reset empties only the memory, so a restart would bring the keys back and claim their slots. The node's record keeps naming the
/// former master until the files are gone, because the node doesn't become a primary before that.
/// </remarks>
internal sealed class DetachedFiles(Node node, Shard shard)
{
    /// <summary>The directory through which the files are deleted.</summary>
    private const string Directory = "detached";

    private bool _isRewriting;
    private bool _isRewritten;

    /// <summary>Deletes the files before the server starts, if the node was detached.</summary>
    /// <exception cref="StartException">The files can't be deleted.</exception>
    public async Task PrepareAsync()
    {
        var files = node.Host.Files;
        if (ClusterServer.ReadSavedMaster(node) is { HasSlots: false }
            && CopyRecord.Read(files, shard.Persistence.Configured)?.Primary is { } master && master != node.Name)
        {
            node.Host.Log("deleting its copy of the shard that it was detached from");
            if (!(await shard.Persistence.SetAsideAsync(Directory) && await files.DeleteAsync(Directory) && await shard.Copy.ForgetAsync()))
            {
                throw new StartException("failed to delete its outdated files. Check that the volume is writable.");
            }
        }
    }

    /// <summary>Returns whether the files of the running server still have the keys of a shard that it has left.</summary>
    public bool AreOutdated(ClusterNode myself) =>
        myself.IsEmptyMaster && shard.Copy.Source is { } master && master != node.Name && !_isRewritten;

    /// <summary>Takes a step toward replacing the files of the running server.</summary>
    public async Task CheckAsync(ClusterNode myself)
    {
        (_isRewriting, _isRewritten) = myself.MasterId is null ? (_isRewriting, _isRewritten) : (false, false);

        // A save or a rewrite that began before the reset still writes the old keys.
        if (!AreOutdated(myself) || await node.QueryAsync(RedisCommand.Create("INFO", "persistence")) is not { } reply
            || (InfoReply.Parse(reply.AsString()) is var info && Persistence.IsWritingFiles(info)))
        {
            return;
        }

        if (info.GetNumber("aof_enabled") != 0 && !(_isRewriting && info.GetValueOrDefault("aof_last_bgrewrite_status") == "ok"))
        {
            _isRewriting = await node.RunAsync(RedisCommand.Create("BGREWRITEAOF"));
        }
        else if (await node.Host.Files.DeleteAsync(node.ServerSettings.Get("dbfilename") ?? "dump.rdb"))
        {
            _isRewritten = true;
            node.Changed.Raise();
        }
    }
}
