using RaftNode.Store.Keys;

namespace RaftNode.Tests.Store.Keys;

public sealed class KeyUsesTests
{
    private const long Minute = 60_000;

    /// <summary>The start of a minute in 2026, in Unix milliseconds.</summary>
    private const long Now = 1_798_000_020_000;

    private readonly EvictionSettings _settings = new() { Policy = EvictionPolicy.AllKeysLfu };
    private readonly KeyUses _uses;

    public KeyUsesTests() => _uses = new KeyUses(_settings, new Random(1));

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
    public void A_frequency_grows_as_Redis_documents_it(int factor, int uses, int expected)
    {
        const int Keys = 20;
        _settings.LogFactor = factor;
        var sum = 0;
        for (var key = 0; key < Keys; key++)
        {
            var use = _uses.First(Now);
            for (var i = 0; i < uses; i++)
            {
                use = _uses.Next(use, Now);
            }

            sum += _uses.FrequencyOf(use, Now);
        }

        Assert.InRange((double)sum / Keys, (expected * 0.9) - 1, (expected * 1.1) + 1);
    }

    [Fact]
    public void A_frequency_falls_with_the_minutes_without_a_use()
    {
        var use = _uses.Restored(idleSeconds: null, frequency: 100, Now);

        Assert.Equal(100, _uses.FrequencyOf(use, Now + Minute - 1));
        Assert.Equal(70, _uses.FrequencyOf(use, Now + (30 * Minute)));
        Assert.Equal(0, _uses.FrequencyOf(use, Now + (1000 * Minute)));
        _settings.DecayMinutes = 10;
        Assert.Equal(97, _uses.FrequencyOf(use, Now + (30 * Minute)));
        _settings.DecayMinutes = 0;
        Assert.Equal(100, _uses.FrequencyOf(use, Now + (1000 * Minute)));
    }

    [Fact]
    public void What_was_kept_under_another_policy_means_something()
    {
        var frequent = _uses.Restored(idleSeconds: null, frequency: 100, Now);
        _settings.Policy = EvictionPolicy.AllKeysLru;
        var recent = _uses.First(Now);

        Assert.Equal(180, KeyUses.IdleSecondsOf(frequent, Now + (3 * Minute)));
        _settings.Policy = EvictionPolicy.AllKeysLfu;
        Assert.Equal(KeyUses.FirstFrequency - 3, _uses.FrequencyOf(recent, Now + (3 * Minute)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(1_000_000_000)]
    public void Idle_time_comes_back_as_it_was(long seconds)
    {
        _settings.Policy = EvictionPolicy.NoEviction;

        Assert.Equal(seconds, KeyUses.IdleSecondsOf(_uses.Restored(seconds, frequency: null, Now), Now));
        Assert.Equal(seconds + 5, KeyUses.IdleSecondsOf(_uses.Restored(seconds, frequency: null, Now), Now + 5000));
    }

    [Fact]
    public void A_clock_that_went_back_makes_no_key_old()
    {
        _settings.Policy = EvictionPolicy.AllKeysLru;

        Assert.Equal(0, KeyUses.IdleSecondsOf(_uses.First(Now), Now - (10 * Minute)));
    }
}
