using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Handles data files that the server can't read.</summary>
internal static class DamagedFiles
{
    public const string DirectoryName = "damaged";

    /// <summary>Waits until another node is the primary, and then moves the files away so that the server can copy that node.</summary>
    /// <returns>Whether the files were moved.</returns>
    public static async Task<bool> SetAsideAsync(Shard shard)
    {
        var (node, id) = (shard.Node, shard.Copy.Shard ?? ShardRules.OnlyShard);
        node.Host.Log("the server can't read its files. They are set aside once another node is the primary. If none can be, repair the "
            + "file that the server's log names, for example with redis-check-aof or redis-check-rdb, and restart the node.");
        while (!node.IsStopping)
        {
            var changed = node.Changed.Next;

            // During a resize, the primary can be outside the shape.
            var replies = await node.Peers.AskAsync(node.Servers.Append(shard.Ballots[id].Primary).OfType<string>(), node.CreateRequest());
            if (replies.Find(one => one is { IsStopping: false, Copy.IsOpen: true } && one.Copy.Term?.Shard == id) is { } primary)
            {
                node.Host.Log($"moving the files to the directory '{DirectoryName}', and copying the data from {primary.Name}");
                return await shard.Copy.ForgetAsync() && await shard.Persistence.SetAsideAsync(DirectoryName);
            }

            await node.Changed.WaitAsync(changed, Node.IdleInterval);
        }

        return false;
    }
}
