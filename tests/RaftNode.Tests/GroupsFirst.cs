using Xunit.Abstractions;

[assembly: TestCollectionOrderer("RaftNode.Tests.GroupsFirst", "RaftNode.Tests")]

namespace RaftNode.Tests;

/// <summary>
/// Orders test collections so that the slow Raft group tests start first and overlap with the other tests. The remaining collections are
/// sorted by name, so the order is the same in every checkout.
/// </summary>
public sealed class GroupsFirst : ITestCollectionOrderer
{
    /// <summary>The namespace fragments that identify the Raft group tests, slowest first.</summary>
    private static readonly string[] Groups = [".Features.Group.Proxying.", ".Features.Group."];

    /// <inheritdoc/>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections
            .OrderBy(collection => (uint)Array.FindIndex(Groups, part => collection.DisplayName.Contains(part, StringComparison.Ordinal)))
            .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
