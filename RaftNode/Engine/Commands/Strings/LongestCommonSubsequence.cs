namespace RaftNode.Commands.Strings;

/// <summary>Computes the longest common subsequence of two strings.</summary>
/// <remarks>
/// Computing the length requires only two rows of the dynamic programming table. Backtracking also requires one bit per cell, which records
/// whether to skip a byte of the first or the second string. Backtracking starts at the ends of the strings and breaks ties by skipping a
/// byte of the second string.
/// </remarks>
internal sealed class LongestCommonSubsequence
{
    private const int WordBits = 64;

    /// <summary>Computes the length of the subsequence and, optionally, the matching ranges.</summary>
    public LongestCommonSubsequence(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, bool findsMatches)
    {
        var skipsFirst = findsMatches ? new ulong[(((long)first.Length * second.Length) / WordBits) + 1] : null;
        Length = Measure(first, second, skipsFirst);
        if (skipsFirst is not null)
        {
            FindMatches(first, second, skipsFirst);
        }
    }

    public int Length { get; }

    /// <summary>The matching ranges, ordered from last to first.</summary>
    public IReadOnlyList<Match> Matches { get; private set; } = [];

    private static int Measure(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, ulong[]? skipsFirst)
    {
        var above = new int[second.Length + 1];
        var row = new int[second.Length + 1];
        for (var i = 0; i < first.Length; i++)
        {
            var cell = (long)i * second.Length;
            for (var j = 0; j < second.Length; j++)
            {
                if (first[i] == second[j])
                {
                    row[j + 1] = above[j] + 1;
                }
                else if (above[j + 1] > row[j])
                {
                    row[j + 1] = above[j + 1];
                    if (skipsFirst is not null)
                    {
                        skipsFirst[(cell + j) / WordBits] |= 1UL << (int)((cell + j) % WordBits);
                    }
                }
                else
                {
                    row[j + 1] = row[j];
                }
            }

            (above, row) = (row, above);
        }

        return above[^1];
    }

    private void FindMatches(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, ulong[] skipsFirst)
    {
        var matches = new List<Match>();
        var (i, j) = (first.Length, second.Length);
        while (i > 0 && j > 0)
        {
            if (first[i - 1] == second[j - 1])
            {
                var length = 1;
                while (length < Math.Min(i, j) && first[i - 1 - length] == second[j - 1 - length])
                {
                    length++;
                }

                (i, j) = (i - length, j - length);
                matches.Add(new Match(i, j, length));
                continue;
            }

            var cell = ((long)(i - 1) * second.Length) + j - 1;
            if ((skipsFirst[cell / WordBits] & (1UL << (int)(cell % WordBits))) != 0)
            {
                i--;
            }
            else
            {
                j--;
            }
        }

        Matches = matches;
    }

    /// <summary>A contiguous run of bytes that appears in both strings.</summary>
    /// <param name="First">The offset of the run in the first string.</param>
    /// <param name="Second">The offset of the run in the second string.</param>
    /// <param name="Length">The length of the run, in bytes.</param>
    public readonly record struct Match(int First, int Second, int Length);
}
