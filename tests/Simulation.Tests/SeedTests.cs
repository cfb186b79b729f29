using Simulation.Mutants;

namespace Simulation.Tests;

/// <summary>
/// Runs the randomized Raft simulation for a range of seeds. See docs/reference/scenarios.md for the scenarios it covers.
/// </summary>
public sealed class SeedTests
{
    private const int SeedsATest = 20;

    public static TheoryData<int> Batches => [.. Enumerable.Range(1, 24).Select(batch => batch * SeedsATest)];

    [Fact]
    public void Whatever_happens_a_group_looks_like_one_server_that_loses_nothing() => Live(firstSeed: 0);

    [Theory]
    [Trait("Duration", "Long")]
    [MemberData(nameof(Batches))]
    public void That_holds_in_many_more_lives(int firstSeed) => Live(firstSeed);

    [Fact]
    public void A_stale_read_from_a_near_cache_is_found()
    {
        var runs = new SeedRuns(first: 0, SeedsATest) { Mutant = () => new Mutant { ClientDefect = ClientDefect.KeepsEntries } };
        runs.Run((_, _) => { }, mostFailures: 1);
        Assert.Contains(runs.Failed.Values, problem => problem.StartsWith("I2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    public void A_seed_gives_the_same_life_again(int seed) => Assert.Equal(TraceOf(seed), TraceOf(seed));

    private static void Live(int firstSeed)
    {
        var runs = new SeedRuns(firstSeed, SeedsATest);
        runs.Run((_, _) => { }, mostFailures: 1);
        Assert.Empty(runs.Failed.Select(failure =>
            $"seed {failure.Key}: {failure.Value}\ndotnet run -c Release --project tests/Simulation -- --seed {failure.Key} --trace"));
    }

    private static string TraceOf(int seed)
    {
        using var trace = new StringWriter();
        new LifeStory(new LifeSettings(seed) { Trace = trace }).Tell();
        return trace.ToString();
    }
}
