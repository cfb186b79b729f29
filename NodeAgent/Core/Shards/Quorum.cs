namespace NodeAgent.Core.Shards;

/// <summary>Defines the sets of nodes that are enough to record a promotion. Any two such sets have a node in common.</summary>
/// <param name="Members">The data nodes of the shard, which are a quorum together.</param>
/// <param name="Voters">The nodes of which a majority is a quorum.</param>
internal sealed record Quorum(IReadOnlyList<string> Members, IReadOnlyList<string> Voters)
{
    public bool IsMet(Func<string, bool> isIncluded) => Members.All(isIncluded) || Voters.Count(isIncluded) * 2 > Voters.Count;
}
