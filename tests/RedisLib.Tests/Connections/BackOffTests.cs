using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class BackOffTests
{
    [Fact]
    public void The_delay_doubles_from_the_minimum_up_to_the_maximum()
    {
        var delays = Enumerable.Range(1, 8).Select(failures => BackOff.GetDelay(failures, random: 0).TotalMilliseconds);

        Assert.Equal([25, 50, 100, 200, 400, 800, 1000, 1000], delays);
    }

    [Fact]
    public void Jitter_reduces_the_delay_by_up_to_half()
    {
        Assert.Equal(BackOff.MaxDelay / 2, BackOff.GetDelay(100, random: 1));
        Assert.Equal(BackOff.MaxDelay * 0.75, BackOff.GetDelay(int.MaxValue, random: 0.5));
    }
}
