using Xunit.Abstractions;

[assembly: TestCollectionOrderer("RaftNode.Tests.GroupsFirst", "RaftNode.Tests")]

namespace RaftNode.Tests;

/// <summary>
/// Begins with the tests that start groups of servers. They take longest, and begun last they would run when nothing else is left to do.
/// The names decide the rest, so that every checkout has the same order.
/// </summary>
public sealed class GroupsFirst : ITestCollectionOrderer
{
    /// <summary>The parts of the names of those, the longest first.</summary>
    private static readonly string[] Groups = [".Features.Group.Proxying.", ".Features.Group."];

    /// <inheritdoc/>
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections
            .OrderBy(collection => (uint)Array.FindIndex(Groups, part => collection.DisplayName.Contains(part, StringComparison.Ordinal)))
            .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
