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
    public void Acknowledged_writes_survive_kills_power_losses_failed_fsyncs_and_full_disks()
    {
        var starts = 0;
        var tails = 0;
        var (kept, found) = (0, 0);
        RunSeeds(Histories, seed =>
        {
            var history = new LogHistory(seed);
            history.Run(steps: 40);
            starts += history.Starts;
            tails += history.Tails;
            (kept, found) = (kept + history.Spares.Kept, found + history.Spares.Found);
            Assert.Equal(0, history.DamageCount);
        });

        Assert.True(starts > Histories * 5);
        Assert.True(tails > Histories, $"{tails} tails");
        Assert.True(kept > Histories / 4 && found > Histories / 8, $"{kept} segments kept, {found} found");
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public void Corruption_after_a_process_exit_is_either_harmless_or_reported()
    {
        var reported = 0;
        RunSeeds(Histories, seed => reported += new LogHistory(seed).RunWithCorruption(steps: 20, afterPowerLoss: false) ? 1 : 0);

        Assert.True(reported > Histories / 4);
    }

    [Fact]
    public void Corruption_after_a_power_loss_never_produces_entries_that_were_not_written() =>
        RunSeeds(Histories, seed => new LogHistory(seed).RunWithCorruption(steps: 20, afterPowerLoss: true));

    /// <summary>Runs the test once per seed. A failure includes its seed so that it can be reproduced.</summary>
    private static void RunSeeds(int count, Action<int> history)
    {
        for (var seed = 0; seed < count; seed++)
        {
            try
            {
                history(seed);
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"History {seed} failed: {exception.Message}", exception);
            }
        }
    }
}
