namespace RaftNode.Commands.SortedSets;

/// <summary>The ways to give a range of a sorted set.</summary>
internal enum RangeKind
{
    /// <summary>Places in the order, from the end when negative.</summary>
    Rank,

    /// <summary>Scores.</summary>
    Score,

    /// <summary>Members, where all scores are equal.</summary>
    Member,
}
