namespace RaftNode.Tests.Raft.Wal;

/// <summary>
/// Tests that after any disk fault, the log either contains every acknowledged write or reports the loss (scenarios E4, E5, E7, J13, J17,
/// J18, K1 and K2).
/// </summary>
[Trait("Duration", "Long")]
public sealed class LogHistoryTests
{
    private const int Histories = 1500;

    [Fact]
    public void What_was_acknowledged_is_there_after_any_history_of_kills_losses_of_power_failed_syncs_and_full_disks()
    {
        var starts = 0;
        var tails = 0;
        var (kept, found) = (0, 0);
        Try(Histories, seed =>
        {
            var history = new LogHistory(seed);
            history.Run(steps: 40);
            starts += history.Starts;
            tails += history.Tails;
            (kept, found) = (kept + history.Spares.Kept, found + history.Spares.Found);
            Assert.Equal(0, history.Damages);
        });

        Assert.True(starts > Histories * 5);
        Assert.True(tails > Histories, $"{tails} tails");
        Assert.True(kept > Histories / 4 && found > Histories / 8, $"{kept} segments kept, {found} found");
    }

    [Fact]
    public void A_disk_that_decays_after_a_process_ended_gives_what_was_acknowledged_or_the_damage_is_told()
    {
        var told = 0;
        Try(Histories, seed => told += new LogHistory(seed).RunIntoDecay(steps: 20, afterPowerLoss: false) ? 1 : 0);

        Assert.True(told > Histories / 4);
    }

    [Fact]
    public void A_disk_that_decays_while_the_power_is_lost_never_gives_what_was_not_written() =>
        Try(Histories, seed => new LogHistory(seed).RunIntoDecay(steps: 20, afterPowerLoss: true));

    /// <summary>Runs the test once per seed. A failure includes its seed so that it can be reproduced.</summary>
    private static void Try(int count, Action<int> history)
    {
        for (var seed = 0; seed < count; seed++)
        {
            try
            {
                history(seed);
            }
            catch (Exception problem)
            {
                throw new InvalidOperationException($"History {seed} failed: {problem.Message}", problem);
            }
        }
    }
}
