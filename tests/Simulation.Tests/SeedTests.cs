using Simulation.Mutants;

namespace Simulation.Tests;

/// <summary>
/// Runs the randomized Raft simulation for a range of seeds. See docs/reference/scenarios.md for the scenarios it covers.
/// </summary>
public sealed class SeedTests
{
    private const int SeedsPerTest = 20;

    public static TheoryData<int> Batches => [.. Enumerable.Range(1, 24).Select(batch => batch * SeedsPerTest)];

    [Fact]
    public void A_group_is_linearizable_and_loses_no_writes_under_random_faults() => RunSeeds(firstSeed: 0);

    [Theory]
    [Trait("Duration", "Long")]
    [MemberData(nameof(Batches))]
    [Trait("Tier", "Nightly")]
    public void All_invariants_hold_for_many_more_seeds(int firstSeed) => RunSeeds(firstSeed);

    [Fact]
    [Trait("Duration", "Long")]
    public void A_stale_read_from_a_near_cache_is_detected()
    {
        var runs = new SeedRunner(first: 0, SeedsPerTest) { Mutant = () => new Mutant { ClientDefect = ClientDefect.KeepsEntries } };
        runs.Run((_, _) => { }, maxFailures: 1);
        Assert.Contains(runs.Failed.Values, error => error.StartsWith("I2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    [Trait("Duration", "Long")]
    public void The_same_seed_produces_the_same_trace(int seed) => Assert.Equal(GetTrace(seed), GetTrace(seed));

    private static void RunSeeds(int firstSeed)
    {
        var runs = new SeedRunner(firstSeed, SeedsPerTest);
        runs.Run((_, _) => { }, maxFailures: 1);
        Assert.Empty(runs.Failed.Select(failure =>
            $"seed {failure.Key}: {failure.Value}\n"
                + $"dotnet run -c Release --project tests/support/Simulation -- --seed {failure.Key} --trace"));
    }

    private static string GetTrace(int seed)
    {
        using var trace = new StringWriter();
        new SimulationRun(new SimulationSettings(seed) { Trace = trace }).Run();
        return trace.ToString();
    }
}
