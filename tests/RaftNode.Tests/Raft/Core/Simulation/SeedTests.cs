namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>
/// Runs many randomized simulations of a Raft group. Invariants are checked after every step, with the same checkers as in the full server
/// simulation.
/// </summary>
public sealed class SeedTests
{
    private const int SeedsPerTest = 100;

    public static TheoryData<int> Batches => [.. Enumerable.Range(0, 12).Select(batch => batch * SeedsPerTest)];

    [Theory]
    [MemberData(nameof(Batches))]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public void Under_random_faults_no_committed_entry_is_lost_and_the_group_recovers(int firstSeed)
    {
        for (var seed = firstSeed; seed < firstSeed + SeedsPerTest; seed++)
        {
            Simulate(seed);
        }
    }

    /// <summary>
    /// Guards against changes that would stop the simulation from exercising elections, reads, snapshots and leadership transfers.
    /// </summary>
    [Fact]
    public void Simulation_runs_exercise_elections_reads_snapshots_and_transfers()
    {
        var groups = Enumerable.Range(0, 50).Select(Simulate).ToArray();
        double Average(Func<SimulatedRaftNode, double> metric) => groups.Average(group => group.Nodes.Sum(metric));

        Assert.InRange(groups.Average(group => group.Leaders.Elections), 5, 20);
        Assert.InRange(groups.Average(group => group.Logs.Committed), 50, 200);
        Assert.InRange(Average(node => node.ReadsCompleted), 15, 100);
        Assert.InRange(Average(node => node.SnapshotsInstalled), 0.5, 10);
        Assert.InRange(Average(node => node.Transfers.Count), 0.5, 10);
        Assert.InRange(groups.Average(group => group.Nodes.Count), 3.2, 6);
    }

    [Fact]
    public void The_same_seed_reproduces_the_same_run()
    {
        Assert.Equal(Simulate(7).Nodes.Select(node => node.State), Simulate(7).Nodes.Select(node => node.State));
    }

    private static RaftGroup Simulate(int seed)
    {
        var group = new RaftGroup(voters: 1 + (seed % 5), seed, Nemesis.RandomSettings(seed));
        try
        {
            var nemesis = new Nemesis(group);
            nemesis.Act(times: 500);
            nemesis.ClearFaults();
            group.Settle();
            group.Write();
            group.Settle();
            return group;
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException($"seed {seed}: {exception.Message}\n{group}", exception);
        }
    }
}
