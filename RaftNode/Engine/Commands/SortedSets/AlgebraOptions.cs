namespace RaftNode.Commands.SortedSets;

/// <summary>The options that a sorted set union, intersection, or difference command can support.</summary>
[Flags]
internal enum AlgebraOptions
{
    None = 0,
    Weights = 1 << 0,
    Aggregate = 1 << 1,
    WithScores = 1 << 2,
    Limit = 1 << 3,
}
