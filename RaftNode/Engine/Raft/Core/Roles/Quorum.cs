namespace RaftNode.Raft.Core.Roles;

/// <summary>Provides the quorum calculation that is used for the commit index and heartbeat acknowledgments.</summary>
internal static class Quorum
{
    /// <summary>Returns the highest value that a majority of the voters has reached.</summary>
    /// <param name="values">One value per voter. The span is sorted in place.</param>
    public static long GetMajorityValue(Span<long> values)
    {
        for (var i = 1; i < values.Length; i++)
        {
            var value = values[i];
            var j = i - 1;
            for (; j >= 0 && values[j] < value; j--)
            {
                values[j + 1] = values[j];
            }

            values[j + 1] = value;
        }

        return values.Length == 0 ? 0 : values[values.Length / 2];
    }
}
