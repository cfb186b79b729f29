using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Performs one step of a scan. Adds the visited blocks to a list and returns the next cursor.</summary>
internal delegate ulong ScanStep(ulong cursor, List<Address> visited);

/// <summary>Provides a helper for iterating over all blocks in an index.</summary>
internal static class Blocks
{
    /// <summary>
    /// Runs a full scan and invokes an action for each block. Each block is visited once, provided that the action doesn't add or remove
    /// blocks.
    /// </summary>
    public static void ForEach(ScanStep scan, Action<Address> action)
    {
        var visited = new List<Address>();
        var cursor = 0UL;
        do
        {
            visited.Clear();
            cursor = scan(cursor, visited);
            foreach (var block in visited)
            {
                action(block);
            }
        }
        while (cursor != 0);
    }
}
