namespace RaftNode.Raft.Core.Roles;

/// <summary>Finds the value that a majority agrees on.</summary>
internal static class Quorum
{
    /// <summary>The highest value that a majority has reached; it sorts the values, which are few.</summary>
    /// <param name="values">The values that the voters have reached.</param>
    public static long Reached(Span<long> values)
    {
        for (var i = 1; i < values.Length; i++)
        {
            var value = values[i];
            var place = i - 1;
            for (; place >= 0 && values[place] < value; place--)
            {
                values[place + 1] = values[place];
            }

            values[place + 1] = value;
        }

        return values.Length == 0 ? 0 : values[values.Length / 2];
    }
}
