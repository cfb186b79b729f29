namespace RaftNode.Commands.SortedSets;

/// <summary>Specifies how the bounds of a sorted set range are interpreted.</summary>
internal enum RangeKind
{
    /// <summary>The bounds are ranks. Negative ranks count from the end.</summary>
    Rank,

    /// <summary>The bounds are scores.</summary>
    Score,

    /// <summary>The bounds are member names, compared lexicographically. All members are assumed to have the same score.</summary>
    Member,
}
