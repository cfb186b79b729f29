namespace RaftNode.Tests;

/// <summary>
/// The collection for tests that measure process-wide resource usage and therefore can't run in parallel with other tests.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class NonParallelCollection
{
    public const string Name = "alone";
}
