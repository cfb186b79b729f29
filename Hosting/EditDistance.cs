namespace RedisTopologies.Hosting;

/// <summary>Measures how similar two names are, so that a message can suggest the one that the user meant.</summary>
internal static class EditDistance
{
    /// <summary>Returns the Levenshtein distance between two names.</summary>
    public static int Get(string first, string second)
    {
        var row = Enumerable.Range(0, second.Length + 1).ToArray();
        foreach (var character in first)
        {
            var diagonal = row[0]++;
            for (var index = 1; index < row.Length; index++)
            {
                var substitution = diagonal + (character == second[index - 1] ? 0 : 1);
                diagonal = row[index];
                row[index] = Math.Min(substitution, Math.Min(row[index], row[index - 1]) + 1);
            }
        }

        return row[^1];
    }
}
