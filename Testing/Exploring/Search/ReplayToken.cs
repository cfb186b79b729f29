namespace RedisTopologies.Testing.Exploring.Search;

/// <summary>Specifies what the actors of a scenario share in their process. This determines which steps a run has.</summary>
[Flags]
internal enum Sharing
{
    None = 0,

    /// <summary>Actors use the same client, so each call waits for its turn before it sends a command.</summary>
    Connection = 1,

    /// <summary>Actors wait for each other in memory, so the start of an actor is a step, and every order of the steps is tried.</summary>
    Lock = 2,
}

/// <summary>Identifies a run with text such as <c>A.B.A-drop-reply</c>. Version 2 adds prefixes, as in <c>shared:locks:A.B</c>.</summary>
internal sealed record ReplayToken(Sharing Sharing, IReadOnlyList<Choice> Choices)
{
    private static readonly (Sharing Flag, string Text)[] Prefixes = [(Sharing.Connection, "shared:"), (Sharing.Lock, "locks:")];

    /// <summary>Parses a token of either version.</summary>
    /// <exception cref="FormatException">The text isn't a token.</exception>
    public static ReplayToken Parse(string text)
    {
        var (rest, sharing) = (text.Trim().Trim('"'), Sharing.None);
        foreach (var (flag, prefix) in Prefixes)
        {
            if (rest.StartsWith(prefix, StringComparison.Ordinal))
            {
                (rest, sharing) = (rest[prefix.Length..], sharing | flag);
            }
        }

        return new(sharing, Array.ConvertAll(rest.Split('.', StringSplitOptions.RemoveEmptyEntries), Choice.Parse));
    }

    public override string ToString() =>
        string.Concat(Prefixes.Where(prefix => Sharing.HasFlag(prefix.Flag)).Select(prefix => prefix.Text)) + string.Join('.', Choices);
}
