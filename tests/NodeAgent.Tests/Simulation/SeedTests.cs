using System.Text;
using NodeAgent.Tests.Simulation.Runs;

namespace NodeAgent.Tests.Simulation;

/// <summary>Runs a sample of random simulations. The <c>simulation</c> suite runs many more.</summary>
public sealed class SeedTests
{
    private const int SampleSize = 60;

    [Fact]
    public void Topologies_keep_their_writes_and_recover_under_random_operations_and_faults()
    {
        for (var seed = 0; seed < SampleSize; seed++)
        {
            Simulator.Run(seed, RandomRun.Run);
        }
    }

    [Fact]
    public void The_same_seed_produces_the_same_trace() =>
        Assert.All(Enumerable.Range(0, 5), seed => Assert.Equal(GetTrace(seed), GetTrace(seed)));

    private static string GetTrace(int seed)
    {
        var trace = new StringBuilder();
        Simulator.TryRun(seed, RandomRun.Run, trace);
        Assert.Contains("everything heals", trace.ToString(), StringComparison.Ordinal);
        return trace.ToString();
    }
}
