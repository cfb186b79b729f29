using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Estimates the memory used by the blocks of an index by sampling.</summary>
internal static class MemorySampler
{
    /// <summary>
    /// Estimates the total size of all blocks in bytes from the average size of the first blocks scanned. The result is exact if every
    /// block is sampled.
    /// </summary>
    /// <param name="scan">The function that scans the blocks.</param>
    /// <param name="count">The total number of blocks.</param>
    /// <param name="samples">The approximate number of blocks to sample.</param>
    /// <param name="getSize">A function that returns the size of a block, in bytes.</param>
    public static long Estimate(ScanStep scan, int count, long samples, Func<Address, int> getSize)
    {
        var visited = new List<Address>();
        var seen = 0L;
        var bytes = 0L;
        var cursor = 0UL;
        do
        {
            visited.Clear();
            cursor = scan(cursor, visited);
            foreach (var block in visited)
            {
                bytes += Heap.GetFootprint(getSize(block));
            }

            seen += visited.Count;
        }
        while (cursor != 0 && seen < samples);

        return seen == 0 ? 0 : (long)((double)bytes / seen * count);
    }
}
