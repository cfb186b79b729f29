namespace RaftNode.Commands.SortedSets;

/// <summary>Specifies how to combine the scores of a member that appears in multiple sorted sets.</summary>
internal enum Aggregate
{
    Sum,
    Min,
    Max,

    /// <summary>Ignores the scores and sums the weights of the sets that contain the member.</summary>
    Count,
}
