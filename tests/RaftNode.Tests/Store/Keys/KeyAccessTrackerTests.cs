using RaftNode.Store.Keys;

namespace RaftNode.Tests.Store.Keys;

public sealed class KeyAccessTrackerTests
{
    private const long Minute = 60_000;

    /// <summary>The start of a minute in 2026, in Unix milliseconds.</summary>
    private const long Now = 1_798_000_020_000;

    private readonly EvictionSettings _settings = new() { Policy = EvictionPolicy.AllKeysLfu };
    private readonly KeyAccessTracker _uses;

    public KeyAccessTrackerTests() => _uses = new KeyAccessTracker(_settings, new Random(1));

    /// <summary>
    /// The expected values come from the lfu-log-factor table at https://redis.io/docs/latest/develop/reference/eviction/.
    /// </summary>
    [Theory]
    [InlineData(0, 100, 104)]
    [InlineData(1, 100, 18)]
    [InlineData(1, 1000, 49)]
    [InlineData(10, 100, 10)]
    [InlineData(10, 1000, 18)]
    [InlineData(10, 100_000, 142)]
    [InlineData(10, 1_000_000, 255)]
    [InlineData(100, 100, 8)]
    [InlineData(100, 1000, 11)]
    [InlineData(100, 100_000, 49)]
    [InlineData(100, 1_000_000, 143)]
    public void The_LFU_counter_grows_as_documented_by_Redis(int factor, int uses, int expected)
    {
        const int Keys = 20;
        _settings.LogFactor = factor;
        var sum = 0;
        for (var key = 0; key < Keys; key++)
        {
            var use = _uses.Create(Now);
            for (var i = 0; i < uses; i++)
            {
                use = _uses.Touch(use, Now);
            }

            sum += _uses.GetFrequency(use, Now);
        }

        Assert.InRange((double)sum / Keys, (expected * 0.9) - 1, (expected * 1.1) + 1);
    }

    [Fact]
    public void The_LFU_counter_decays_with_idle_minutes()
    {
        var use = _uses.Restore(idleSeconds: null, frequency: 100, Now);

        Assert.Equal(100, _uses.GetFrequency(use, Now + Minute - 1));
        Assert.Equal(70, _uses.GetFrequency(use, Now + (30 * Minute)));
        Assert.Equal(0, _uses.GetFrequency(use, Now + (1000 * Minute)));
        _settings.DecayMinutes = 10;
        Assert.Equal(97, _uses.GetFrequency(use, Now + (30 * Minute)));
        _settings.DecayMinutes = 0;
        Assert.Equal(100, _uses.GetFrequency(use, Now + (1000 * Minute)));
    }

    [Fact]
    public void Access_data_stays_meaningful_after_switching_between_LRU_and_LFU()
    {
        var frequent = _uses.Restore(idleSeconds: null, frequency: 100, Now);
        _settings.Policy = EvictionPolicy.AllKeysLru;
        var recent = _uses.Create(Now);

        Assert.Equal(180, KeyAccessTracker.GetIdleSeconds(frequent, Now + (3 * Minute)));
        _settings.Policy = EvictionPolicy.AllKeysLfu;
        Assert.Equal(KeyAccessTracker.InitialFrequency - 3, _uses.GetFrequency(recent, Now + (3 * Minute)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(1_000_000_000)]
    public void A_restored_idle_time_is_preserved(long seconds)
    {
        _settings.Policy = EvictionPolicy.NoEviction;

        Assert.Equal(seconds, KeyAccessTracker.GetIdleSeconds(_uses.Restore(seconds, frequency: null, Now), Now));
        Assert.Equal(seconds + 5, KeyAccessTracker.GetIdleSeconds(_uses.Restore(seconds, frequency: null, Now), Now + 5000));
    }

    [Fact]
    public void The_idle_time_is_zero_if_the_clock_moves_backward()
    {
        _settings.Policy = EvictionPolicy.AllKeysLru;

        Assert.Equal(0, KeyAccessTracker.GetIdleSeconds(_uses.Create(Now), Now - (10 * Minute)));
    }
}
