namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>
/// Runs many randomized simulations of a Raft group. Invariants are checked after every step, with the same checkers as in the full server
/// simulation.
/// </summary>
public sealed class SeedTests
{
    private const int SeedsATest = 100;

    public static TheoryData<int> Batches => [.. Enumerable.Range(0, 12).Select(batch => batch * SeedsATest)];

    [Theory]
    [MemberData(nameof(Batches))]
    [Trait("Duration", "Long")]
    public void Whatever_happens_nothing_committed_is_lost_and_the_group_recovers(int firstSeed)
    {
        for (var seed = firstSeed; seed < firstSeed + SeedsATest; seed++)
        {
            Live(seed);
        }
    }

    /// <summary>
    /// Guards against changes that would stop the simulation from exercising elections, reads, snapshots and leadership transfers.
    /// </summary>
    [Fact]
    public void Lives_are_eventful()
    {
        var groups = Enumerable.Range(0, 50).Select(Live).ToArray();
        double Average(Func<SimulatedMember, double> figure) => groups.Average(group => group.Members.Sum(figure));

        Assert.InRange(groups.Average(group => group.Leaders.Elections), 5, 20);
        Assert.InRange(groups.Average(group => group.Logs.Committed), 50, 200);
        Assert.InRange(Average(member => member.ReadsAnswered), 15, 100);
        Assert.InRange(Average(member => member.SnapshotsInstalled), 0.5, 10);
        Assert.InRange(Average(member => member.Transfers.Count), 0.5, 10);
        Assert.InRange(groups.Average(group => group.Members.Count), 3.2, 6);
    }

    [Fact]
    public void A_seed_gives_the_same_life_again()
    {
        Assert.Equal(Live(7).Members.Select(member => member.State), Live(7).Members.Select(member => member.State));
    }

    private static RaftGroup Live(int seed)
    {
        var group = new RaftGroup(voters: 1 + (seed % 5), seed, Nemesis.RandomSettings(seed));
        try
        {
            var nemesis = new Nemesis(group);
            nemesis.Act(times: 500);
            nemesis.Rest();
            group.Settle();
            group.Write();
            group.Settle();
            return group;
        }
        catch (Exception problem)
        {
            throw new InvalidOperationException($"seed {seed}: {problem.Message}\n{group}", problem);
        }
    }
}
