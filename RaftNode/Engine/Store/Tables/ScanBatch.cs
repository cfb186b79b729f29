using RaftNode.Store.Memory;

namespace RaftNode.Store.Tables;

/// <summary>Limits how much of a table a single <c>SCAN</c>, <c>HSCAN</c>, <c>SSCAN</c>, or <c>ZSCAN</c> call visits.</summary>
internal static class ScanBatch
{
    /// <summary>The maximum number of scan steps per requested element. This keeps a call short when most buckets are empty.</summary>
    private const int MaxStepsPerElement = 10;

    /// <summary>
    /// Scans until about <paramref name="count"/> blocks have been collected or the step limit is reached, and returns the next cursor.
    /// </summary>
    public static ulong Run(ScanStep scan, ulong cursor, long count, List<Address> visited)
    {
        var steps = count > long.MaxValue / MaxStepsPerElement ? long.MaxValue : count * MaxStepsPerElement;
        do
        {
            cursor = scan(cursor, visited);
        }
        while (cursor != 0 && --steps > 0 && visited.Count < count);

        return cursor;
    }
}
