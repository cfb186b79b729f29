namespace Resilience.Tests.Connections;

/// <summary>
/// The collection for tests that check everything that a host logs or counts. The newest host of a process also watches multiplexers whose
/// owner is unknown, including those of tests that run in parallel.
/// </summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class NonParallelCollection
{
    public const string Name = "alone";
}
