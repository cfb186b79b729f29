namespace RaftNode.Commands.SortedSets;

/// <summary>The function that combines the scores of a member that several sorted sets have.</summary>
internal enum Aggregate
{
    Sum,
    Min,
    Max,

    /// <summary>Ignores the scores and adds up the weights of the sets that have the member.</summary>
    Count,
}
